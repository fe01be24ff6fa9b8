/* Writes text, and finds the few fields of a call that the adapter needs. */
#include "adapter.h"

void put(struct text *to, const char *format, ...)
{
    for (;;) {
        va_list values;
        va_start(values, format);
        size_t length = vsnprintf(to->chars + to->length, to->room - to->length, format, values);
        va_end(values);
        if (to->length + length < to->room) {
            to->length += length;
            return;
        }
        to->room = 2 * (to->length + length + 1);
        to->chars = realloc(to->chars, to->room);
    }
}

void putItem(struct text *list, const char *start)
{
    put(list, "%s%s", list->length > 0 ? "," : "", start);
}

uint64_t hashOf(uint64_t hash, const void *bytes, size_t length)
{
    for (size_t i = 0; i < length; i++) hash = (hash ^ ((const uint8_t *)bytes)[i]) * 0x100000001b3;
    return hash;
}

/* SplitMix64. */
uint64_t nextRandom(uint64_t *state)
{
    uint64_t bits = *state += 0x9e3779b97f4a7c15;
    bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
    bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
    return bits ^ bits >> 31;
}

/* The value of the first field with this name, or NULL. Lockstep writes JSON without spaces. */
const char *field(const char *line, const char *name)
{
    char key[32];
    int length = snprintf(key, sizeof key, "\"%s\":", name);
    const char *found = strstr(line, key);
    return found ? found + length : NULL;
}

/* With both quotes. */
size_t stringLength(const char *value)
{
    size_t i = 1;
    while (value[i] != '"') i += value[i] == '\\' ? 2 : 1;
    return i + 1;
}

bool isString(const char *value, const char *expected)
{
    size_t length = strlen(expected);
    return strncmp(value + 1, expected, length) == 0 && value[length + 1] == '"';
}

/* A bit for each server of a list such as ["s1","s3"]. */
unsigned serversIn(const char *list)
{
    unsigned bits = 0;
    for (; list && *list != ']'; list++)
        if (*list == 's') bits |= 1u << atoi(list + 1);
    return bits;
}

const char *nameOf(raft_id id)
{
    static char names[MAX_SERVERS][8];
    snprintf(names[id], sizeof names[id], "s%u", (unsigned)id);
    return names[id];
}
