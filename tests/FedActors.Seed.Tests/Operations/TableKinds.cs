using FedActors.Seed.Operations;
using FedActors.Seed.Runs;
using FedActors.Seed.Tabular;
using FedActors.Seed.Tabular.Results;

namespace FedActors.Seed.Tests.Operations;

/// <summary>What the module registers, for tests that create a <see cref="SeedView"/> themselves.</summary>
internal static class TableKinds
{
    public static RegisteredKinds Steps => new([new TableTrainingKind(), new StudyKind()]);

    public static IRunOperations[] Operations => [new StudyOperations(), new TableTrainingOperations()];
}
