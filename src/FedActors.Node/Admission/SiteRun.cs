namespace FedActors.Node.Admission;

/// <summary>One run at this site: the data that it uses here, and whether the site has accepted it.</summary>
/// <param name="description">Null if the seeds are of an earlier release and name the run only.</param>
/// <param name="options">The node with the run's data set as its data.</param>
internal sealed class SiteRun(string run, RunDescription? description, NodeOptions options) : IDisposable
{
    private bool _isClaimRecorded;

    public string Run => run;

    public RunDescription? Description => description;

    public Sha256Digest? DescriptionDigest { get; } = description?.Digest();

    public string DataSet => description?.Data.Set ?? SiteRequest.DefaultDataSet;

    /// <summary>The node with the selected rows as its data. Pictures take only the run's test share and split.</summary>
    public NodeOptions Options => options with
    {
        Federation = options.Federation with
        {
            Model = description is null || !options.Federation.Model.IsOfScript ? options.Federation.Model
                : ScriptInputs.Over(description.Method.Script, options.Federation.Model),
            Data = Data?.Rows?.Data ?? (options.Federation.Data is var own && description?.Data is { } asked
                ? own with
                {
                    Request = own.Request with { TestShare = asked.TestShare ?? own.Request.TestShare },
                    Split = asked.Shuffled == true ? SplitKind.Shuffled : own.Split,
                } : own),
        },
    };

    /// <summary>Whether a script trains on data that the node does not describe.</summary>
    public bool HasOwnData => options.Federation.Model.IsOfScript && Data is { IsDescribed: false };

    public DataSetRules Rules => options.Rules;

    /// <summary>What was read for the run; null if it was refused before.</summary>
    public RunData? Data { get; init; }

    public SiteRequest? Request { get; init; }

    /// <summary>Why the site does not take part; null if only a person could still object.</summary>
    public RunRefusal? Refusal { get; init; }

    /// <summary>Reads a person's present decision; null if the site needs none.</summary>
    public Func<Verdict?>? Approval { get; init; }

    /// <summary>
    /// Whether the data were prepared for the run. A request that had to wait is read again once it is approved.
    /// </summary>
    public bool IsReady { get; init; }

    /// <summary>The rows that the run may use; null if the site does not guard against differences between runs.</summary>
    public RowHistory.RowClaim? Claim { get; init; }

    /// <summary>It can change at any time, because a person can withdraw an approval.</summary>
    public bool IsAccepted => IsReady && Refusal is null && (Approval is null || Approval() == Verdict.Approved);

    /// <summary>The site's decision, as the seed gets it.</summary>
    public SiteDecision Decision() => (Refusal, Approval is null ? Verdict.Approved : Approval()) switch
    {
        ({ } refusal, _) => new() { Decision = Acceptance.Declined, Flaw = refusal.ForOperator },
        (_, null) => new() { Decision = Acceptance.Waiting, Flaw = "a person there has to approve the run" },
        (_, Verdict.Rejected) => new() { Decision = Acceptance.Declined, Flaw = "a person there has rejected it" },
        (_, Verdict.Withdrawn) => new() { Decision = Acceptance.Declined, Flaw = "a person there has withdrawn the approval" },
        _ => new() { Decision = IsReady ? Acceptance.Accepted : Acceptance.Considering },
    };

    /// <exception cref="IOException">What has to be noted first could not be written.</exception>
    public void PrepareUpdate()
    {
        if (!_isClaimRecorded)
        {
            Claim?.Record();
            _isClaimRecorded = true;
        }
    }

    public void Dispose()
    {
        Claim?.Dispose();
        Data?.Dispose();
    }
}

/// <summary>Why a site declines a run.</summary>
/// <param name="ForOperator">A clause for the seed. It has nothing of the site's rows.</param>
/// <param name="ForSite">A sentence for the site's own logs, with the fix.</param>
internal sealed record RunRefusal(string ForOperator, string ForSite)
{
    /// <summary>Whether the cause lies in the data, which may be corrected while the node runs.</summary>
    public bool MayPass { get; init; }

    /// <summary>Whether the node only has too many runs, so that this one waits its turn.</summary>
    public bool IsOfLimit { get; init; }
}
