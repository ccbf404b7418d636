namespace FedActors.Runs.Tabular;

/// <summary>
/// Prepares training in rounds for real sites in one process. It passes messages between the sites' code and the seed node's
/// decisions, in a cluster's order: review, describe, agree, sum the columns, and read by the agreed schema.
/// </summary>
internal sealed class TrainingRehearsal
{
    private readonly FederationOptions _run;
    private readonly SiteKits _kits;
    private readonly List<string> _warnings, _notes = [];
    private RunDescription _description;
    private SiteRun[] _parts;

    private TrainingRehearsal(FederationOptions run, RunDescription description, SiteKits kits, List<string> warnings)
    {
        (_run, _description, _kits, _warnings) = (run, description, kits, warnings);
        _parts = [.. run.Rehearsed.Select(site => Review(site, description))];
    }

    private SiteRun[] Accepting => [.. _parts.Where(part => part.Refusal is null)];

    /// <summary>Loads the data of a run that has <see cref="FederationOptions.Rehearsed"/> sites.</summary>
    /// <exception cref="MalformedInputException">The sites' data are missing or damaged, or too few sites accept.</exception>
    public static FederatedTask CreateTask(FederationOptions run, ScenarioOverrides overrides, TrainingSecrets secrets)
    {
        var description = RunDescription.Of(run);
        SiteRun Open(RehearsedSite site) => new OpenSite(site.Name, site.Own, site.Rules).JoinScoring(description);
        if (!run.ReadsSiteData || run.DrawsUpdates)
        {
            FederatedTask generated = FederatedTask.Create(run, overrides.DataDirectory, secrets);
            return new ScoreRehearsal(run, [.. run.Rehearsed.Select(Open)], checks: null).Apply(generated);
        }

        List<string> warnings = [];
        using var kits = new SiteKits(overrides.Ledgers, new MessageSink((_, text) => warnings.Add(text)));
        var rehearsal = new TrainingRehearsal(run, description, kits, warnings);
        (SiteExamples examples, SiteChecks? checks) = rehearsal.ReadExamples();
        FederatedTask task = FederatedTask.FromSites(run, examples, secrets) with
        {
            Declining = [.. rehearsal._parts.Except(rehearsal.Accepting).Select(Name)],
        };
        SiteRun[] scoring = [.. rehearsal._parts.Zip(run.Rehearsed, (part, site) => part.IsOpen ? Open(site) : part)];
        return new ScoreRehearsal(run, scoring, checks).Apply(task);
    }

    private static string Name(SiteRun part) => part.Options.SiteName!;

    private SiteRun Review(RehearsedSite site, RunDescription description)
    {
        SiteRun part = site.Kit is { } kit
            ? _kits.Review(site.Name, kit, description)
            : new OpenSite(site.Name, site.Own, site.Rules).JoinTraining(description);

        // The sites' own models read the rows again after the run.
        part.Data?.Opened?.Retain();
        return part;
    }

    /// <summary>Begins again whenever a site leaves, so that it affects neither the schema nor the scales.</summary>
    private (SiteExamples Examples, SiteChecks? Checks) ReadExamples()
    {
        while (true)
        {
            DeclinedSites.RequireEnough(_run, _parts);
            try
            {
                ColumnAgreement? agreement = Agree();
                RunBrief brief = agreement is null ? UseGivenSchema() : Scale(ref agreement);
                SiteExamples?[] sites = [.. _parts.Select(part => part.Refusal is null ? Read(part, brief) : null)];
                Array.ForEach(Accepting, part => part.PrepareUpdate());
                IReadOnlyList<string> remarks = agreement?.Draft.Remarks ?? [];
                _warnings.AddRange([.. agreement?.Draft.Notes.Except(remarks) ?? [], .. DeclinedSites.Describe(_parts)]);
                TableExamples joined = JoinedExamples.Join([.. _parts.Select(Name)], sites);
                Schema? schema = brief.IsUnscaled ? brief.Schema : joined.Schema;
                return (joined with
                {
                    Schema = schema?.Deriving(_run.Data.Request.Derive),
                    AgreedFindings = agreement?.Checks.ListFindings(schema),
                    AgreedConfirmations = agreement?.Checks.Confirmations,
                    Notes =
                    [
                        .. joined.Notes, .. _notes.Concat(remarks).Select(remark => $"note: {remark}"),
                        .. _warnings.Distinct().Select(warning => $"warning: {warning}"),
                    ],
                }, agreement?.Checks);
            }
            catch (SiteLeftException)
            {
                continue;
            }
            catch (AgreementException error)
            {
                throw new MalformedInputException($"run {_run.Name}", error.Message);
            }
        }
    }

    /// <returns>Null if the run brings its schema, or if no site describes its data.</returns>
    private ColumnAgreement? Agree()
    {
        if (!_run.SitesAgreeOnColumns || _run.Data.AgreedSchema is not null)
        {
            return null;
        }

        Array.ForEach(Accepting, part => Ask(part, agreed: null, () => RequireClasses(part)));
        OwnValues.Compare(Accepting);
        List<(string Site, SiteTable Table)> described = [];
        foreach (SiteRun part in Accepting)
        {
            if (Ask(part, agreed: null, () => TableRelease.Describe(part)) is { } table)
            {
                described.Add((Name(part), table));
            }
        }

        if (described is [])
        {
            _warnings.AddRange(_run.Data.StatedSchema is null ? [ColumnAgreement.ExplainPositions(Accepting.Select(Name))] : []);
            return null;
        }

        if (KindAgreement.Settle(_run, _description.Data.Table, described.Select(site => site.Table)) is not { } settled
            || settled == _description.Data.Table)
        {
            return ColumnAgreement.Reach(_run, described);
        }

        _notes.AddRange(KindAgreement.Describe(_description.Data.Table, settled));
        _description = _description.ReadBy(settled);
        _kits.Release();
        _parts = [.. _run.Rehearsed.Select(site => Review(site, _description))];
        DeclinedSites.RequireEnough(_run, _parts);
        return Agree();
    }

    private static SiteRun RequireClasses(SiteRun part)
    {
        TableRelease.RequireClasses(part);
        return part;
    }

    /// <summary>A resumed run keeps the schema with which it began.</summary>
    private RunBrief UseGivenSchema() => new(_run.Name, RunStage.Train)
    {
        Schema = _run.Data.SchemaInForce is { } schema ? schema with { IsUncounted = false } : null,
        IsUnscaled = ColumnScaling.LacksScales(_run, _run.Data.AgreedSchema),
    };

    /// <param name="agreement">Gains what the sums show.</param>
    private RunBrief Scale(ref ColumnAgreement agreement)
    {
        SchemaDraft draft = agreement.Draft;
        var brief = new RunBrief(_run.Name, RunStage.Train) { Schema = draft.SettleWithoutSums() };
        if (!draft.NeedsSums)
        {
            return brief;
        }

        SiteRun[] giving = [.. Accepting.Where(TableRelease.GivesSums)];
        if (ColumnScaling.ValidateCount(_run.Run, giving.Length) is { } warning)
        {
            _warnings.AddRange(draft.LacksScales ? [warning] : []);
            SiteTable[] described = [.. Accepting.Select(part => TableRelease.Describe(part)).OfType<SiteTable>()];
            agreement = Report(agreement, new ScarceWords(described).CheckUncounted(draft.Schema));
            return brief with { IsUnscaled = draft.LacksScales };
        }

        AddingTrainer[] sums = [.. giving.Select(part => Ask(part, draft.Schema, () => TableRelease.SumColumns(part, draft)))];
        var scaling = new ColumnScaling(draft, [.. giving.Select(part => TableRelease.Describe(part)!)]);
        float[] totals = AddingTrainer.AddUp(sums);
        FederationStatistics found = scaling.Read(totals);
        (ScarceValues? scarce, Finding[] findings) =
            scaling.FindScarce(totals, found, _run.Model, isComplete: giving.Length == Accepting.Length);
        agreement = Report(agreement, findings);
        Schema scaled = draft.Settle(found.UniteVectors(found.Complete(draft.Schema), _run.Model), scarce);
        if (scaling.FindClipping(totals, scaled, _run.Model.Kind) is { } clipping)
        {
            agreement = agreement with { Checks = agreement.Checks.Add(clipping) };
        }

        return brief with { Schema = scaled };
    }

    private static ColumnAgreement Report(ColumnAgreement agreement, Finding[] findings) =>
        agreement with { Checks = agreement.Checks.AddFindings(findings) };

    private SiteExamples Read(SiteRun part, RunBrief brief) => Ask(part, brief.Schema, () =>
    {
        NodeOptions own = LocalSchema.ForTraining(brief, part, _kits.OpenLog(Name(part)));
        SiteExamples examples = ExampleSources.Require(own.Federation);
        return examples with { Notes = [.. examples.Notes, .. part.Data?.Rows?.Notes ?? []] };
    });

    /// <summary>Performs a site's step. A site with a kit leaves the run if its data do not fit.</summary>
    private static T Ask<T>(SiteRun part, Schema? agreed, Func<T> step)
    {
        try
        {
            return step();
        }
        catch (MalformedInputException error) when (!part.IsOpen)
        {
            part.Setback = LocalSchema.RefusalOf(agreed, part, error);
            throw new SiteLeftException();
        }
    }

    private sealed class SiteLeftException : Exception;
}
