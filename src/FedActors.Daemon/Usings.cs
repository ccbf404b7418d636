// These need no using here and in projects that refer to this one.
global using FedActors.Daemon;
global using FedActors.Daemon.Logging;
global using Microsoft.Extensions.Logging;
