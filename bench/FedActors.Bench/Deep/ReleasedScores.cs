using Shared.Deep;

namespace FedActors.Bench.Deep;

/// <summary>What release 0.9.0 (commit 38d6def67) has scored in this benchmark, with the random seeds 1, 2 and 3.</summary>
internal static class ReleasedScores
{
    private static readonly Dictionary<(string Network, Situation Situation), double[]> Scores = new()
    {
    };

    public static double? Find(string network, Situation situation, int[] seeds) =>
        Scores.TryGetValue((network, situation), out double[]? scores) && seeds.All(seed => seed >= 1 && seed <= scores.Length)
            ? seeds.Average(seed => scores[seed - 1])
            : null;
}
