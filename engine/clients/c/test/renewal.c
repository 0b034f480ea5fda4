/*
 * Opens a client whose certificate a real node refuses, and then renews the files.
 * Usage: synod-renewal CLIENT_DIRECTORY, in which new.crt and new.key are a valid pair.
 */
#include "fake.h"

#include <unistd.h>

int main(int argc, char **argv)
{
    CHECK(argc == 2 && chdir(argv[1]) == 0);
    synod_client_t *client;
    CHECK(synod_client_open(&client, &(synod_options_t){.directory = "."}, NULL) == 0);
    CHECK(rename("new.crt", "tls.crt") == 0 && rename("new.key", "tls.key") == 0);
    while (!synod_client_status(client).is_connected)
        CHECK(synod_client_wait(client, -1) >= 0);
    synod_client_close(client);
}
