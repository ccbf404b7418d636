namespace FedActors.Analyses.Fitters.Contests;

/// <summary>The wording of a contest's outcome.</summary>
internal static class ContestText
{
    public static string DescribeWinner(ContestResult contest, Study study)
    {
        if (contest.Winner.Kind >= CandidateKind.Smoothing)
        {
            string reason = contest.Winner.CorrectionRatio is { } ratio
                ? $" On the latest validation rows, the best correction had {ratio:0.00} times the error of smoothing."
                : "";
            return $"The run chose {Name(contest.Winner)}, which is computed from the series at hand.{reason}";
        }

        string doubt = contest.Winner.Share is { } share
            ? $" Its lead over exponential smoothing is uncertain, so {100 * share:0} % of its correction is applied."
            : "";
        return $"The run chose {NameWinner(contest)}, and trained that on "
            + (study.HasAbsences ? "each site's training rows while the site was present." : "all training rows.") + doubt;
    }

    public static string DescribeLeader(ContestResult contest) =>
        $"The run ended early. Its best candidate so far was {NameWinner(contest)}.";

    private static string NameWinner(ContestResult contest)
    {
        string model = contest.Winner.Kind switch
        {
            CandidateKind.Linear => "a linear model",
            CandidateKind.Splines => "a linear model with splines",
            CandidateKind.Trees => "boosted trees",
            CandidateKind.LinearAndTrees => "a linear model with boosted trees on top",
            _ => "the average of boosted trees and a linear model with trees on top",
        };
        return contest.Winner.IsMultiplicative ? $"{model}, with the Poisson loss" : model;
    }

    public static ResultTable Tabulate(ContestResult contest) => new(
        $"Candidates on {contest.ValidationRows} validation rows",
        ["Candidate", contest.Measure, "Trees", ""],
        [.. contest.Candidates.Select(
            each => new[] { Name(each), Format(each.Loss!.Value), $"{each.Trees}", Remark(contest, each) })])
    {
        Note = contest.Candidates switch
        {
            [_] => null,
            [{ Kind: CandidateKind.Smoothing }, ..] =>
                "Lower is better, but a lead counts in full only if it is steady. No test row influenced the choice.",
            _ when contest.Winner.Kind == CandidateKind.Average && contest.Candidates.Any(each => IsAhead(each, contest)) =>
                "Lower is better, but one kind of trees needs a clear lead over the average. No test row influenced the choice.",
            _ => "Lower is better, and the simpler candidate wins a tie. No test row influenced the choice.",
        },
    };

    private static bool IsAhead(Candidate candidate, ContestResult contest) => candidate.Loss < contest.Winner.Loss;

    private static string Format(double loss) => loss is >= 1000 and < 1e9 ? $"{loss:0}" : $"{loss:G4}";

    private static string Name(Candidate candidate)
    {
        string name = candidate.Kind switch
        {
            CandidateKind.Linear => "linear",
            CandidateKind.Splines => "linear with splines",
            CandidateKind.Trees => "trees",
            CandidateKind.LinearAndTrees => "linear with trees on top",
            CandidateKind.Smoothing => "exponential smoothing",
            CandidateKind.LastValue => "the last value",
            CandidateKind.LastSeason => "the last season",
            _ when candidate.TreesWeight is { } weight and not 0.5 =>
                $"average of the last two, {100 * weight:0}:{100 * (1 - weight):0}",
            _ => "average of the last two",
        };
        return candidate.IsMultiplicative ? $"{name}, Poisson" : name;
    }

    private static string Remark(ContestResult contest, Candidate candidate) => candidate switch
    {
        _ when candidate == contest.Winner => "chosen",
        { End: GrowthEnd.Dropped } => "dropped early",
        { End: GrowthEnd.Limit } => "still improving",
        _ => "",
    };
}
