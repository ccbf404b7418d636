global using FedActors.Promises.Tests.Checks;
global using FedActors.Promises.Tests.Inputs;
global using FedActors.Promises.Tests.Kinds;
global using FedActors.Promises.Tests.References;
global using FedActors.Promises.Tests.Running;
global using Shared;

// Commands run in this process, and share its console.
[assembly: CollectionBehavior(DisableTestParallelization = true)]
[assembly: AssemblyFixture(typeof(Scratch))]
