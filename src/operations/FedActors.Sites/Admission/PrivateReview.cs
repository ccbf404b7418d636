using FedActors.Analyses.Privacy;

namespace FedActors.Sites.Admission;

/// <summary>
/// Reviews a run with <c>person-privacy</c>. The decision follows from the run, the site's settings, its ledger and the table's
/// column names. No threshold or history of rows applies, because a refusal would reveal something without noise.
/// </summary>
/// <param name="lane">The name of the concurrent run; empty for the run queue.</param>
internal sealed class PrivateReview(SiteContext site, string lane, RunDescription run, StudyPlan plan, ILogger log)
{
    /// <summary>Null if the run has no project, or if the standing offer admits it.</summary>
    public ProjectReview? Project { get; private set; }

    private string Listing => "the site must allow private runs, for example with node.policy { runs = [\"*\"], analyses = ["
        + $"{SafeText.Line(string.Join(", ", plan.Analyses.Select(each => each.Kind).Distinct()))}] }}";

    public SiteRun Examine(NodeOptions options, bool hasPlace)
    {
        bool isOffer = plan.CountsPeople && options.Rules.CountOffer is not null;
        Project = ProjectReview.Open(site, isOffer ? ForOffer(options) : options, run, out RunRefusal? refusal);
        isOffer &= Project?.Verdict is null;
        (options, Project) = isOffer ? (ForOffer(options), null) : (options, Project);
        if (refusal is not null || Project?.Objection() is not null)
        {
            return Decline(options, refusal);
        }

        try
        {
            refusal = new StudyReview(run, plan, options, site).Validate()
                ?? (hasPlace ? null : RunRefusal.Busy(options.RunsMax));
            return refusal is null ? Decide(options, new(plan, run.Data, options.Federation.Methods), isOffer)
                : Decline(options, refusal);
        }
        catch (Exception error) when (error is AnalysisException or FormatException)
        {
            return Decline(options, Refuse(DeclineCause.Misfit, error.Message));
        }
        catch (Exception error) when (error is MalformedInputException or IOException or UnauthorizedAccessException
            || NodeFailures.FindShortage(error) is not null)
        {
            return Decline(options, RunRefusal.Fault(error, error.Message.TrimEnd('.')));
        }
    }

    private static RunRefusal Refuse(DeclineCause cause, string why) => new(cause, why.TrimEnd('.'), why.TrimEnd('.'));

    private static NodeOptions ForOffer(NodeOptions options) => options with
    {
        Rules = options.Rules with
        {
            Approval = ApprovalMode.Automatic, RequiresProject = false,
            Policy = options.Rules.Policy is { } policy ? policy with { Runs = ["*"], Analyses = [StudyPlan.CountKind] } : null,
        },
    };

    private SiteRun Decline(NodeOptions options, RunRefusal? refusal) => new(run.Run, run, options) { Refusal = refusal };

    private SiteRun Decide(NodeOptions options, PrivateStudy study, bool isOffer)
    {
        var cost = new PaidRun(
            run.Run, study.Subject, study.Privacy.Epsilon, study.Privacy.Delta, run.Protection.IsMasked, isOffer)
        {
            Day = DateOnly.FromDateTime(site.Time.GetUtcNow().UtcDateTime), By = Project?.By ?? run.RequestedBy, Lane = lane,
            Unit = ProtectedUnit.FindPerson(options.Federation.Data),
        };
        LedgerCheck.RequireComplete(options.State);
        PrivateLedger ledger = site.Ledgers.Private(options);
        int colluders = options.Rules.ChooseColluders(study.Plan);
        SitePrivacy? terms = ledger.Quote(cost, colluders);
        SiteConsent? consent = FindConsent(options);
        var request = new SiteRequest(site.Federation, run, run.Data.Set ?? SiteRequest.DefaultDataSet, 1, SiteMetrics.None)
        {
            Columns = [.. study.Columns.Select(column => column.Name).Order(StringComparer.Ordinal)],
            Colluders = Math.Max(colluders, study.Privacy.Colluders ?? 0), Guarantee = StateGuarantee(study, terms),
            RevealsNoisySums = run.Protection.IsMasked && consent is { IsGiven: true },
        };
        RunRefusal? refusal = terms switch
        {
            // Without a limit, repeated runs would average the noise away, and no threshold would be left.
            null => Refuse(DeclineCause.Policy, "policy: budget: the site must first set node.example-privacy.epsilon-max"
                + (options.Rules.Policy is null ? $". Also, {Listing}" : "")),
            _ when !isOffer && !options.Rules.AnswersPrivately => Refuse(DeclineCause.Policy, $"policy: analyses: {Listing}"),
            _ when ledger.ValidateUnit(cost) is { } problem => Refuse(DeclineCause.Policy, $"policy: budget: {problem}"),
            { Excess: { } excess, Stored.Count: 0 } => Refuse(DeclineCause.Policy, $"policy: budget: {excess}"),
            _ => Project?.ValidateColumns(request),
        };
        Func<Verdict?>? approval = null;
        if (refusal is null && options.Rules.Approval == ApprovalMode.Manual)
        {
            site.Approvals.Submit(request, lane);
            Sha256Digest digest = request.Digest();
            approval = () => site.Approvals.DecisionOn(digest)?.Verdict;
        }

        PrivateTable? table = refusal is null && (approval is null || approval() == Verdict.Approved)
            ? Read(options, study, out refusal) : null;
        if (SettingReview.ValidateWithheld(site, options, run.Run, table?.UnknownIgnored ?? []) is { } ofSettings)
        {
            (table, refusal) = (null, ofSettings);
        }

        return new(run.Run, run, options)
        {
            Request = request, Approval = approval, IsReady = table is not null,
            Refusal = table is null ? refusal : Project?.Accept(request, rows: null),
            Data = table is null ? null : new()
            {
                Private = new(study, table, ledger, cost, terms!)
                {
                    Site = options.SiteName, ComparedAs = ReliesOnMasks(options) ? null : options.SiteName, Consent = consent,
                },
                StudyNotes = [table.Note],
                Known = RecordRows(options, ledger.Runs.FirstOrDefault(paid => paid.Subject == study.Subject)),
            },
        };
    }

    /// <summary>The record serves only the site's own comparisons of models, so a faulty key is no reason to decline.</summary>
    /// <param name="repeated">The run whose stored answers this one may get; null if there is none.</param>
    private RunRows? RecordRows(NodeOptions options, PaidRun? repeated)
    {
        if (!options.Federation.Data.IsTable)
        {
            return null;
        }

        using SiteRows rows = SiteRows.OpenForStudy(PrivateTable.Source(options.Federation.Data), DataRequest.None, []);
        RecognisedRows recognised = site.Ledgers.Record(options).Recognise(rows.Source, needsKey: false);
        var known = new RunRows(recognised, recognised.FollowColumns([], computesColumns: false));
        if (repeated is not null)
        {
            recognised.Inherit(run.Run, repeated.Run);
        }

        known.Enter(run.Run, rows.Table.Lines, sides: null, log);
        return known;
    }

    private string? StateGuarantee(PrivateStudy study, SitePrivacy? terms)
    {
        if (terms is null)
        {
            return null;
        }

        // Without a list of sites, the statement must hold for any number of them.
        int sites = run.Sites is { Count: > 0 } listed ? listed.Count : PersonPrivacy.AllSites;
        StudyGuarantee guarantee = study.StateGuarantee(sites, run.Protection.IsMasked, terms.Colluders);
        return (guarantee with { HasGroups = terms.HasGroups }).Describe(sites);
    }

    /// <summary>Whether a policy or an approval has made masks a condition, so that the site's sums stay hidden.</summary>
    private bool ReliesOnMasks(NodeOptions options) => run.Protection.IsMasked
        && (PrivateCore.ReliesOnMasks(options.Rules) || Project is { Terms.RequiresMasks: true });

    /// <summary>An approval by hand covers the number of sites that the description promises, unless the site consents.</summary>
    private SiteConsent? FindConsent(NodeOptions options)
    {
        if (!run.AllowsCore())
        {
            return null;
        }

        SiteConsent consent = PrivateCore.ReadConsent(SiteConsent.Read(options.Rules), ReliesOnMasks(options));
        bool keepsPromise = options.Rules.Approval == ApprovalMode.Manual && !consent.IsGiven;
        return keepsPromise ? consent with { SitesMin = Math.Max(consent.SitesMin, run.Protection.UploadsMin) } : consent;
    }

    private PrivateTable? Read(NodeOptions options, PrivateStudy study, out RunRefusal? refusal)
    {
        if ((site.HasTrainer && options.State == site.Options.State) || !RunData.FollowsSchema(options))
        {
            refusal = Refuse(DeclineCause.Misfit, "private runs require the site's data to be its own table or image folder");
            return null;
        }

        try
        {
            refusal = null;
            return study.ReadSite(options.Federation.Data);
        }
        catch (DataRequestException error) when (error.Problem == DataProblem.NoColumn)
        {
            refusal = Refuse(DeclineCause.NoColumn, error.ForOperator);
            return null;
        }
    }
}
