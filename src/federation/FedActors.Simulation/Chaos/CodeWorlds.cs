using FedActors.Core.Projects;

namespace FedActors.Simulation.Chaos;

/// <summary>Lets the runs of a world bring code, and the stewards approve, withdraw and trust.</summary>
internal static class CodeWorlds
{
    private const int Digests = 3;

    /// <summary>The people who sign runs. Two have the same name, as after the replacement of a key.</summary>
    public static IReadOnlyList<ProjectMember> People { get; } = [new("anna", "1"), new("anna", "2"), new("bruno", "3")];

    public static LifecycleWorld AddTo(LifecycleWorld world, SeededRandom random)
    {
        LifecycleFault DrawDecision(int site)
        {
            double at = random.NextBool(0.4) ? 0 : 40 * random.NextDouble();
            return random.NextBool(0.4) ? new(at, LifecycleFaultKind.CodeTrust, 0, site, random.NextInt(1 << People.Count))
                : new(at, random.NextBool(0.7) ? LifecycleFaultKind.CodeApproval : LifecycleFaultKind.CodeWithdrawal, 0, site,
                    random.NextInt(Digests));
        }

        IEnumerable<LifecycleFault> decisions = Enumerable.Range(0, world.SitePlaces.Count)
            .SelectMany(site => Enumerable.Repeat(site, 2 + random.NextInt(8))).Select(DrawDecision);
        return world with
        {
            Runs = [.. world.Runs.Select(run => random.NextBool(0.2) ? run : run with
            {
                Code = new(random.NextInt(Digests), run.Version is null ? null : random.NextInt(People.Count)),
            })],
            Faults = [.. world.Faults.Concat(decisions).OrderBy(fault => fault.AtSeconds)],
        };
    }
}

/// <param name="Signer">An index into <see cref="CodeWorlds.People"/>; null if the run is not signed.</param>
internal sealed record PlannedCode(int Digest, int? Signer);
