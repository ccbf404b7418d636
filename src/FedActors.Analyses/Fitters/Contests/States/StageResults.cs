using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Pooling;

namespace FedActors.Analyses.Fitters.Contests.States;

/// <summary>What the survey has found out about the sites.</summary>
/// <param name="HidingSites">The number of sites that permit no unmasked histograms, if the run has no masks.</param>
/// <param name="SitesAgainstTrees">The number of sites whose policy does not list trees.</param>
/// <param name="RepeatsTimes">Whether a series has several rows for some time.</param>
/// <param name="HasEvents">Whether that is usual, so that the rows are events and not readings.</param>
internal sealed record SiteSurvey(long HidingSites, long SitesAgainstTrees, bool RepeatsTimes, bool HasEvents)
{
    /// <summary>The pooled range of the label without its extremes; null if no label is capped.</summary>
    public NumberRange? LabelRange { get; init; }

    /// <summary>Null if the sites are fixed.</summary>
    public SiteRoll? Roll { get; init; }

    /// <summary>The key of the totals of the <see cref="SlotCensus"/>; null if there are none.</summary>
    public string? Slots { get; init; }
}

/// <summary>What is fixed before the first candidate is fitted.</summary>
/// <param name="Plan">The key of the feature plan, with its pooled constants.</param>
/// <param name="Folds">The folds of validation rows; empty if no site may score any.</param>
/// <param name="Edges">The key of each feature's bin edges.</param>
internal record ContestSetup(SiteSurvey Survey, string Plan, LabelCensus Labels, FoldTrial[] Folds, string Edges)
{
    /// <summary>Whether the linear fits use no products of different terms. A newcomer's rows do not change that.</summary>
    public bool OmitsProducts { get; init; }

    public long ValidationRows => Folds.Sum(fold => fold.Rows);
}

/// <param name="Candidates">Those that have been scored on the validation rows, the simplest first.</param>
internal sealed record Ranking(Candidate[] Candidates, Candidate Winner)
{
    // A candidate within this share of the lowest loss ties with it.
    private const double Tie = 0.002;

    /// <summary>Ranks the candidates that have been scored. If none has, the last one wins.</summary>
    public static Ranking Create(Candidate[] simplestFirst)
    {
        Candidate[] scored = Array.FindAll(simplestFirst, each => each.Loss is not null);
        return new Ranking(scored, scored is [] ? simplestFirst[^1] : Choose(scored));
    }

    /// <summary>Of the linear candidates, only the best can still win, because only it has been fitted to all rows.</summary>
    public static Ranking AddTrees(Ranking? linear, Candidate[] trees)
    {
        Candidate[] all = [.. linear?.Candidates ?? [], .. trees];
        return new Ranking(all, Choose(Array.FindAll(all, each => each == linear?.Winner || each.Kind >= CandidateKind.Trees)));
    }

    /// <summary>Gives the winner its loss on other rows. The other losses keep their ratios to it.</summary>
    public Ranking Rescore(double loss)
    {
        Candidate winner = Winner with { Loss = loss };
        Candidate Scale(Candidate each) => each == Winner ? winner : each with { Loss = each.Loss * loss / Winner.Loss };
        return new Ranking(Winner.Loss > 0 ? Array.ConvertAll(Candidates, Scale) : [winner], winner);
    }

    /// <summary>Returns the first candidate that ties with the best.</summary>
    public static Candidate Choose(Candidate[] simplestFirst) =>
        simplestFirst.First(candidate => candidate.Loss <= (1 + Tie) * simplestFirst.Min(each => each.Loss));

    /// <summary>Returns the ranking as it was before any trees competed.</summary>
    public Ranking SelectLinear()
    {
        Candidate[] linear = Array.FindAll(Candidates, each => each.Kind < CandidateKind.Trees);
        return linear is [] ? this : new Ranking(linear, Choose(linear));
    }
}

/// <summary>The best linear model.</summary>
/// <param name="FoldWeights">The keys of its weights: one for each fold.</param>
/// <param name="Weights">The key of its weights after a fit to all training rows.</param>
internal sealed record LinearFit(Ranking Ranking, string[] FoldWeights, string Weights);

/// <summary>The fits of one form of linear model, under ever weaker penalties.</summary>
/// <param name="Fits">One for each fold, or one for all training rows.</param>
internal sealed record PenaltyPath(Link Link, bool HasSplines, double Strength, Descent[] Fits)
{
    /// <summary>The result under the best penalty so far.</summary>
    public Candidate? Best { get; init; }

    public float[][]? BestWeights { get; init; }

    /// <summary>Whether no weaker penalty is tried. Release 0.6.0 removes the fits instead.</summary>
    public bool HasEnded { get; init; }

    /// <summary>One for each of <see cref="LinearCohort.Absences"/>; null if the sites are fixed.</summary>
    public StandIn[]? StandIns { get; init; }
}

/// <summary>One kind of trees, for each fold or for all training rows.</summary>
/// <param name="IsStacked">Whether the trees start from the linear model's margins.</param>
/// <param name="Count">The number of iterations with the lowest validation loss so far, or the number to grow.</param>
internal sealed record TreeEntry(bool IsStacked, FoldTrial[] Trials, int Count)
{
    /// <summary>The validation loss after <see cref="Count"/> iterations; null before the first score.</summary>
    public double? Loss { get; init; }

    /// <summary>Null while the trees grow.</summary>
    public GrowthEnd? End { get; init; }

    /// <summary>The trees for all training rows, beside the folds' trees; null without folds, and from release 0.6.0.</summary>
    public FoldTrial? Final { get; init; }

    /// <summary>The number of iterations for all training rows. A fifth more rows support a few more trees.</summary>
    [JsonIgnore]
    public int FinalCount => (int)(1.1 * Count);

    public FoldTrial[] ListModels() => Final is null ? Trials : [.. Trials, Final];

    /// <summary>Replaces the progress of each model, in the order of <see cref="ListModels"/>.</summary>
    public TreeEntry MapModels(Func<FoldTrial, TrainingState> map) => this with
    {
        Trials = Array.ConvertAll(Trials, trial => trial with { Training = map(trial) }),
        Final = Final is null ? null : Final with { Training = map(Final) },
    };
}
