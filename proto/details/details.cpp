#include "proto/details/details.h"
