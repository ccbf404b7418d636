using FedActors.Analyses.Primitive;
using FedActors.Analyses.Privacy;
using FedActors.Bench.Harness;
using FedActors.Bench.Quality;
using Shared.Privacy;

namespace FedActors.Bench.Privacy;

/// <summary>
/// Gives the noise of each answer of one site to Google's accountant, and compares its epsilon with the stated one.
/// </summary>
internal static class StatedEpsilonBench
{
    public static void Run(BenchReport report)
    {
        using QualityPeer? peer = QualityPeer.Start(report, "torch", "dp_accounting");
        foreach (string kind in peer is null ? [] : (string[])["mlp", "trees"])
        {
            foreach (double epsilon in report.IsQuick ? [3] : (double[])[0.3, 1, 3, 8])
            {
                List<NoisyLayout> answers = [];
                PrivateTrial trial = PrivateTrial.Model(kind, epsilon);
                trial.Run(PrivateTrial.Patients(4000, seed: 1), seed: 1, answers.AddRange);
                double Bound(AskedPeople other) => peer!.BoundEpsilon(
                    answers.Where(each => each.People != other).Select(each => each.SiteDeviation / each.Steps),
                    trial.Study.Privacy.Delta);
                report.Ours($"{kind}, stated epsilon {epsilon}: the accountant's lower bound",
                    Math.Max(Bound(AskedPeople.Test), Bound(AskedPeople.Training)), "", atMost: epsilon,
                    note: $"{answers.Count} answers");
            }
        }
    }
}
