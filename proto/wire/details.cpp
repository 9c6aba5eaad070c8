#include "proto/wire/details.h"
