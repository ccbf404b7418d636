global using Akka.Actor;
global using Akka.TestKit;
global using FedActors.Actors.Tests.Kit;
global using FedActors.Cluster.Membership;
global using FedActors.Cluster.Messages;
global using FedActors.Core.Clients;
global using FedActors.Core.Execution;
global using FedActors.Core.Identity;
global using FedActors.Core.Protocol;
global using FedActors.Core.Rounds;

// Each test starts several actor systems, so parallel tests would only compete for the processor.
[assembly: CollectionBehavior(DisableTestParallelization = true)]
