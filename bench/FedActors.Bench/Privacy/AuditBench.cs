using FedActors.Bench.Harness;

namespace FedActors.Bench.Privacy;

/// <summary>Bounds epsilon from below by a <see cref="MembershipAudit"/>, also with planted faults.</summary>
internal static class AuditBench
{
    private const string Linear = "model.kind = softmax", Network = "model.kind = mlp";
    private const string Trees = "model { kind = trees, trees.count = 20 }";

    // Without assumptions, n runs cannot show more than about ln(n / 3.7), so that bound needs a small stated epsilon. A change
    // of the noise is easiest to see at a large one.
    private const double Small = 2, Large = 8;

    public static void Run(BenchReport report)
    {
        Measure(report, "linear model", Linear, Large, AuditFault.None);
        Measure(report, "planted fault, half the noise", Linear, Large, AuditFault.Noise);
        Measure(report, "planted fault, rows as people", Linear, Small, AuditFault.Unit);
        if (!report.IsQuick)
        {
            Measure(report, "linear model", Linear, Small, AuditFault.None);
            Measure(report, "network", Network, Large, AuditFault.None);
            Measure(report, "20 trees", Trees, Large, AuditFault.None);
        }
    }

    private static void Measure(BenchReport report, string name, string model, double epsilon, AuditFault fault)
    {
        string what = $"{name}, stated epsilon {epsilon}";
        report.Progress(what);
        AuditOutcome outcome = new MembershipAudit(model, epsilon, fault).Run(runs: 100);
        double? limit = fault == AuditFault.None ? epsilon : null;
        report.Ours($"{what}: lower bound for Gaussian noise", outcome.BoundGaussianEpsilon(), "",
            atLeast: fault == AuditFault.None ? null : epsilon, atMost: limit,
            note: $"{outcome.FalseAlarms} false alarms and {outcome.Misses} misses in {outcome.Runs} runs each");
        report.Ours($"{what}: lower bound for any mechanism", outcome.BoundEpsilon(), "",
            atLeast: fault == AuditFault.Unit ? epsilon : null, atMost: epsilon == Small ? limit : null);
    }
}
