using FedActors.Learning.Processes;

namespace FedActors.Sites.Admission;

/// <summary>The reason why a site declines a run.</summary>
/// <param name="ForOperator">A clause that is sent to the seed node. It discloses nothing about the site's rows.</param>
/// <param name="ForSite">A sentence for the site's own logs, with the fix.</param>
internal sealed record RunRefusal(DeclineCause Cause, string ForOperator, string ForSite)
{
    public const string NeedsSchema = "under differential privacy, sites do not describe their tables, so the run must declare "
        + "its columns in data.schema. `fedactors data show FILE` prints the schema of a sample table";

    /// <summary>Whether the site does not try again until the run has ended.</summary>
    public bool IsLasting { get; init; }

    /// <summary>The failure to read the data, if that is the reason. It stays at the site.</summary>
    public Exception? Error { get; init; }

    /// <inheritdoc cref="SiteVerdict.Failure"/>
    public NodeFailure? Failure { get; init; }

    public static RunRefusal Busy(int runsMax)
    {
        string full = $"has reached its limit of {Figures.Count(runsMax, "run")} at once (node.runs-max), and will join when one "
            + "of its runs ends";
        return new(DeclineCause.Busy, $"it {full}", $"this node {full}");
    }

    /// <summary>The site's model differs from the run's.</summary>
    public static RunRefusal OfModel(SiteRun? part, string detail) => part is
    {
        Data.Rows: not null, Description: { Schema: null, Protection: not { Privacy: null, ExamplePrivacy: null } },
    }
        ? new(DeclineCause.Misfit, NeedsSchema, $"{NeedsSchema}. The model was {detail}")
        : new(DeclineCause.Misfit, "its model does not fit the run; the site's log has the reason", detail)
        {
            Failure = NodeFailure.Model,
        };

    /// <summary>The trainer has too little memory to start. The site's log gets what it has used, and its limit.</summary>
    public static RunRefusal OfStart(TrainerException lack) => OfFailure(NodeFailure.Memory) with
    {
        ForSite = "the trainer has too little memory to load the model"
            + (lack.Termination is { Reason: var sizes } ? $": {sizes}" : ""),
    };

    /// <summary>A fault of the node. Its text may quote data, so it stays at the site.</summary>
    public static RunRefusal Fault(string text) =>
        new(DeclineCause.Unavailable, "its node could not take part in this run; the site's log has the reason", text);

    /// <inheritdoc cref="Fault(string)"/>
    public static RunRefusal Fault(Exception error, string text) =>
        NodeFailures.FindShortage(error) is { } shortage ? OfFailure(shortage) : Fault(text);

    /// <summary>The node is unable to do the run's work. The site is absent until it tries again.</summary>
    public static RunRefusal OfFailure(NodeFailure failure) =>
        new(DeclineCause.Unavailable, failure.Describe(), $"this site has failed: {failure.Describe()}") { Failure = failure };

    /// <summary>
    /// Classifies a failure to read the data. A site that withholds its column names never reports a missing one.
    /// </summary>
    public static RunRefusal OfData(Exception error, DataSetRules rules)
    {
        if (error is InsufficientMemoryException)
        {
            const string Lacks = "its node has too little memory for this run; the site's log says how much it needs";
            return OfFailure(NodeFailure.Memory) with
            {
                ForOperator = Lacks, ForSite = error.Message.TrimEnd('.'), Error = error,
            };
        }

        if (NodeFailures.FindShortage(error) is { } shortage)
        {
            return OfFailure(shortage) with { Error = error };
        }

        bool namesColumns = rules.Metrics.Allows(SiteMetrics.Columns);
        DeclineCause cause = (error as DataRequestException)?.Problem switch
        {
            null => DeclineCause.Unavailable,
            DataProblem.NoRow or DataProblem.NotApproved => DeclineCause.Policy,
            DataProblem.NoColumn when namesColumns => DeclineCause.NoColumn,
            _ => DeclineCause.Misfit,
        };
        string told = namesColumns && error is DataRequestException misfit ? misfit.ForOperator.TrimEnd('.')
            : "its data cannot be read for this run; the site's log has the reason";
        return new(cause, told, error.Message.TrimEnd('.')) { Error = error };
    }
}
