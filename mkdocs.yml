# The manual as a site. Build it with `script/docs --site`, which adds the pages, and the menu from docs/README.md.
site_name: Quorate
use_directory_urls: false
theme:
  name: material
  font: false  # the site loads nothing from other hosts
extra_css:
  - docs/site.css
markdown_extensions:
  - toc:
      permalink: true
