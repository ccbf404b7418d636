using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Contests.States;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>
/// Chooses how a cheap contest averages its two kinds of trees. The average varies less than either kind, and few validation rows
/// often rank them wrongly, so one kind alone wins only with a clear lead.
/// </summary>
internal static class TreeBlend
{
    // In units of the validation rows' log likelihood.
    private const double LeadClear = 4;

    /// <summary>The candidates for <see cref="Candidate.TreesWeight"/>. The first one wins a tie.</summary>
    public static double[] Weights => [0.5, 0.25, 0.75];

    /// <summary>Lets the average win, unless the winner is linear or leads clearly.</summary>
    public static Ranking PreferAverage(Ranking ranking, LabelKind label, long rows)
    {
        if (ranking is not { Winner.Kind: >= CandidateKind.Trees, Candidates: [.., { Kind: CandidateKind.Average } average] })
        {
            return ranking;
        }

        // A squared error or a deviance has an unknown scale, which the loss itself estimates.
        double unit = label == LabelKind.Class ? 1 : 2 * average.Loss!.Value;
        bool leadsClearly = rows * (average.Loss - ranking.Winner.Loss) > LeadClear * unit;
        return leadsClearly ? ranking : ranking with { Winner = average };
    }
}
