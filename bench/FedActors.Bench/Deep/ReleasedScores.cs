using Shared.Deep;

namespace FedActors.Bench.Deep;

/// <summary>What commit 38d6def67 has scored in this benchmark, with the random seeds 1, 2 and 3.</summary>
internal static class ReleasedScores
{
    private static readonly Dictionary<(string Network, Situation Situation), double[]> Scores = new()
    {
        [("resnet", Situation.Classes)] = [66.5, 62.3, 66.4],
        [("resnet", Situation.Shares)] = [75.6, 69.4, 73.4],
        [("signals", Situation.Classes)] = [92.7, 93.6, 92.2],
        [("signals", Situation.Shares)] = [97.5, 97.1, 97.9],
        [("frozen", Situation.Classes)] = [73.9, 71.2, 73.5],
        [("frozen", Situation.Shares)] = [76.2, 64.0, 64.0],
    };

    public static double? Find(string network, Situation situation, int[] seeds) =>
        Scores.TryGetValue((network, situation), out double[]? scores) && seeds.All(seed => seed >= 1 && seed <= scores.Length)
            ? seeds.Average(seed => scores[seed - 1])
            : null;
}
