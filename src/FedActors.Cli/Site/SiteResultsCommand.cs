using System.Text.Json.Nodes;

namespace FedActors.Cli.Site;

/// <summary><c>fedactors site results</c>: prints the results that were computed for this site alone and never sent.</summary>
internal static class SiteResultsCommand
{
    public static Command Build()
    {
        Option<string?> run = Options.Text("--run", "NAME", "Show only this run.");
        return new DocumentedCommand(
            "results", "Show this site's model files, and the results that are kept only here: whether it was worth joining, "
                + "and whether to switch to a new model. After a run of a built-in network, this first trains the site's own.",
            "fedactors site results --kit kits/anna", "fedactors site results --kit kits/anna --run heart-study --json")
        {
            run,
        }.AtSite((site, parsed) => Print(site, parsed.GetValue(run), parsed));
    }

    /// <param name="run">Null for all runs.</param>
    private static void Print(SiteRecords site, string? run, ParseResult parsed)
    {
        CompleteOffered(site, run);
        IReadOnlyList<SiteResult> all = site.Results();
        SiteResult[] chosen = [.. all.Where(each => run is null || each.Run == run)];
        ModelFolder[] models = [.. site.Models.List().Where(each => run is null || each.Record.Run == run)];
        JsonAnswer.Print(
            parsed,
            () => new JsonObject()
                .And("results", JsonAnswer.List(chosen, each =>
                    JsonSerializer.SerializeToNode(each, SiteResults.Json.SiteResult)))
                .And("models", JsonAnswer.List(models, ToJson)),
            chosen.SelectMany(Lines).Concat(ListModels(site, models)).Skip(1).DefaultIfEmpty(None(run, all))
                .Select(SafeText.Visible));
    }

    /// <summary>Trains the site's own network of one run, if that waits for a request. A failure hides no other result.</summary>
    /// <param name="run">Null for the latest run.</param>
    private static void CompleteOffered(SiteRecords site, string? run)
    {
        run ??= site.Results() is [.., var latest] ? latest.Run : null;
        if (run is null || new SiteResults(site.State).Find(run, TestComparison.Name)?.Result.Kind != TestComparison.OfferedKind)
        {
            return;
        }

        try
        {
            RequestedComparison.Complete(site, run, announce: () => Terminal.Errors.Note(
                $"training this site's own network to compare it with that of run {SafeText.Line(run)}; this is done once"));
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            ErrorLine.Warn([$"this site's own network was not compared: {HostFailure.MessageOf(error)}"]);
        }
    }

    private static JsonNode ToJson(ModelFolder folder) => folder.ListChoices().Aggregate(
        new JsonObject().And("run", folder.Record.Run).And("analysis", folder.Record.Analysis)
            .And("stage", SettingType.Kebab(folder.Record.Stage)).And("problem", folder.Record.Problem)
            .And("file", folder.FindModel()),
        (json, choice) => json.And(SettingType.Kebab(choice.Kind), choice.File));

    private static IEnumerable<string> ListModels(SiteRecords site, ModelFolder[] models)
    {
        IEnumerable<string> lines = models.SelectMany(IEnumerable<string> (folder) =>
            ["", $"Model of run {folder.Record.Run}:", .. ModelFolderText.ListLines(folder).Select(line => $"  {line}")]);
        IEnumerable<string> space = ModelFolderText.DescribeSpace(site.Models.Space, models);
        string[] files = [.. models.Select(folder => folder.FindModel()).OfType<string>()];
        return files is [] ? lines : [.. lines, "", .. space, DescribeUse(files)];
    }

    private static string DescribeUse(string[] files) => files.All(LoadsOwnData)
        ? "Use a model: load its file into your network, with load_safetensors in TorchSharp or load_state_dict in PyTorch."
        : $"Use a model: {CommandText.Of("predict", "--model", "FILE", "--data", "TABLE")}";

    private static bool LoadsOwnData(string file)
    {
        try
        {
            SavedModel model = SavedModel.Open(file);
            return model.Card.Schema is null && model.NeedsOwnCode();
        }
        catch (Exception error) when (error is MalformedInputException or IOException or UnauthorizedAccessException)
        {
            // The list is still useful, and predict explains what is wrong with the file.
            return false;
        }
    }

    /// <summary>
    /// Formats a result. If it has tables, the scalar statistics are omitted, because they repeat values from the tables.
    /// </summary>
    private static IEnumerable<string> Lines(SiteResult kept) =>
    [
        "", $"Run {kept.Run}, {SiteText.Time(kept.Time!.Value)}. This result has not left the site.", "",
        .. StudyText.Lines(kept.Result.Tables is [_, ..] ? kept.Result with { Statistics = null } : kept.Result),
    ];

    private static string None(string? run, IReadOnlyList<SiteResult> all) => all.Count == 0
        ? "This site has no local results. After a run of a built-in model, or with validation.folds, the node compares the "
            + "federated model with one trained on this site alone."
        : $"Run {run} has no local result at this site. Runs with local results: "
            + $"{string.Join(", ", all.Select(each => each.Run).Distinct())}.";
}
