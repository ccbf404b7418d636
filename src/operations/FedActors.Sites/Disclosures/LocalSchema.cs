using FedActors.Learning.Processes;

namespace FedActors.Sites.Disclosures;

/// <summary>Applies the schema and model from the seed node's <c>RunBrief</c> to this site's data.</summary>
internal static class LocalSchema
{
    private const int NamedMax = 5;

    /// <summary>
    /// Returns the run's schema with this site's name for the label column, and with the site's classes that were too rare to
    /// disclose.
    /// </summary>
    /// <exception cref="DataRequestException">The schema uses a column that the site has not offered to the run.</exception>
    public static Schema Of(Schema agreed, SiteRun part)
    {
        if (part.Data?.Rows is not { Table: var table } rows)
        {
            return agreed;
        }

        Schema schema = agreed with { Label = SiteTable.LabelOf(agreed.Label, part.Data!.Rows!, part.Rules.CellMin) };
        rows.RequireOffered(schema, isOfRun: true);
        if (part is { NeedsApproval: true, Request.Columns: { } approved } && schema.Columns.FirstOrDefault(
            column => table.Profile.Find(column.Name) is not null && !DataRequest.Names(approved, column.Name)) is { } extra)
        {
            throw Unapproved($"the column \"{extra.Name}\"");
        }

        return schema;
    }

    /// <summary>Throws if the site could not train even if the schema had its words, so that no model grows in vain.</summary>
    public static void RequireUsable(RunBrief brief, SiteRun part)
    {
        RequireApprovedModel(brief, part);
        Schema grown =
            Of(brief.Schema!.Append([.. NewWords.Find(brief.Schema!, part).NewWords.Select(word => word.AddIn(0))]), part);
        if (part.Data?.Rows?.Table is { } table)
        {
            table.By(grown, isReadNext: false).RequireFits(grown);
        }
    }

    /// <summary>Returns the node's options for training in the run.</summary>
    /// <exception cref="DataRequestException">The seed node requests more than the site approved.</exception>
    public static NodeOptions ForTraining(RunBrief brief, SiteRun part, ILogger log)
    {
        RequireApprovedModel(brief, part);
        Table? table = part.Data?.Rows?.Table;
        Schema? schema = brief.Schema is null || (table is null && part.Data?.Pictures is null) ? null
            : Of(NewWords.KeepRows(brief, part), part);
        foreach (string note in part.Data?.Rows?.Notes ?? [])
        {
            log.Event(LogLevel.Information, "data", note);
        }

        if (table is not null && schema is null)
        {
            log.Event(LogLevel.Information, "columns",
                "the run has no schema: columns are matched by position and scaled using only this node's rows");
        }
        else if (table is not null && brief.IsUnscaled)
        {
            schema = OwnScale.Of(schema!, table.ProfileBy(schema!), part.Options.Federation.Model.IsKnownToSites);
        }
        else if (table is not null && UnitDoubt.Of(schema!, table.ProfileBy(schema!)) is { } doubt)
        {
            log.Event(LogLevel.Warning, "columns", doubt);
        }

        NodeOptions options = part.Options;
        FederationOptions federation = options.Federation;
        if (!federation.Data.Csv.Standardise && schema?.Columns.Any(column => column is not { Mean: 0, Deviation: 1 }) == true)
        {
            log.Event(LogLevel.Warning, "columns", "standardise = false has no effect, because the run scales the columns. For "
                + "unscaled numbers, give each numeric column deviation = 1 in the run's data.schema");
        }

        return options with
        {
            Federation = federation with
            {
                Data = federation.Data with { AgreedSchema = schema },
                Model = schema is not null && brief.Model is { } model ? model.Over(federation.Model) : federation.Model,
            },
        };
    }

    /// <summary>Returns the refusal of a run whose step could not be prepared.</summary>
    /// <param name="agreed">The run's schema; null if it is not known yet.</param>
    public static RunRefusal RefusalOf(Schema? agreed, SiteRun part, Exception error)
    {
        string own = HostFailure.MessageOf(error).TrimEnd('.');
        var ofScript = error.Data[typeof(TrainerProcesses)] as TrainerException;
        if (ofScript is { Kind: TrainerFailure.Memory })
        {
            return RunRefusal.OfStart(ofScript);
        }

        bool isOfScript = part.HasOwnData || (part.Options.Federation.Model.IsOfSiteCode && ofScript is not null);
        if (error is not MalformedInputException || error.Data.Contains(typeof(SiteLedgers))
            || NodeFailures.FindShortage(error) is not null
            || (!isOfScript && part.Data is not { IsDescribed: true } && error is not DataRequestException))
        {
            return RunRefusal.Fault(error, own);
        }

        // An adapter answers at startup only to refuse a run that lacks a protection.
        if (part.Options.Federation.Model.IsAdapted && ofScript is { IsOver: false, Told: { } lacking })
        {
            return new(DeclineCause.Policy, lacking, lacking);
        }

        if (isOfScript)
        {
            return new(ofScript is { LacksModule: true } ? DeclineCause.Unavailable : DeclineCause.Misfit,
                part.Options.Federation.Model.Kind is ModelKind.Module or ModelKind.Torchscript
                    ? "its network failed to start for this run; the site's log has the reason"
                    : "its script failed to start for this run; the site's log has the reason. Check model.settings and "
                    + "model.arguments", own);
        }

        Table? table = part.Data?.Rows?.Table;
        string[] missing = table is null ? []
            : [.. (agreed?.Columns.Select(column => column.Name) ?? []).Append(table.Options.Label!)
            .Where(name => table.Profile.Find(name) is null).Take(NamedMax).Select(name => $"\"{name}\"")];
        string subject = part.Data?.Pictures is null ? "its file does" : "its images do";
        ColumnProfile[] doubtful = [.. (agreed?.Columns ?? []).Where(column => !column.HasCategories)
            .Select(column => table?.Profile.Find(column.Name)).OfType<ColumnProfile>().Where(column => column.Doubt is not null)
            .Take(NamedMax)];
        bool namesDoubts = doubtful is not [] && part.Rules.Metrics.Allows(SiteMetrics.Columns);
        string remedies = string.Join("; ", doubtful.Select(column => column.AdviseOnDoubt()).Distinct());
        string names = Wording.NameColumns([.. doubtful.Select(column => column.Name)]);
        string place = namesDoubts ? $" in {names}: {remedies}, unless the run lists the column in data.ignored" : "";
        string reason = part.WordRefusal?.TrimEnd('.') ?? "the site's log has the reason";
        string advised = part.WordRefusal is null ? own : $"{own.TrimEnd('.')}. If the value is correct: {part.WordRefusal}";
        return error is DataRequestException ? RunRefusal.OfData(error, part.Rules)
            : part.Rules.Metrics.Allows(SiteMetrics.Columns) && missing.Length > 0
            ? new(DeclineCause.NoColumn, $"its file has no column {string.Join(", ", missing)}", own)
            : new(DeclineCause.Misfit, $"{subject} not fit the run{place}; {reason}", advised);
    }

    private static void RequireApprovedModel(RunBrief brief, SiteRun part)
    {
        if (part.NeedsApproval && brief.Model is { } asked && TextOf(asked) != TextOf(part.Description!.Method.Model))
        {
            throw Unapproved("another model");
        }
    }

    private static string TextOf(ModelTerms model) => JsonSerializer.Serialize(model, AgreementJson.Default.ModelTerms);

    private static DataRequestException Unapproved(string what)
    {
        string problem = $"the run asks for {what}, which is not in the approved description";
        return new DataRequestException("node.policy.approval", $"{problem}.", problem) { Problem = DataProblem.NotApproved };
    }
}
