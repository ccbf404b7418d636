namespace FedActors.Runs.Remote;

/// <summary>What <c>start</c> and <c>init</c> both do with a user's code, and what they report about it.</summary>
internal static class OwnCode
{
    /// <summary>Lists every file that the sites will receive.</summary>
    public static void List(ModelOptions model, CodeArchive code, MessageSink messages)
    {
        int width = code.Files.Max(file => file.Name.Length);
        messages.Inform($"Packed code {code.Digest}:");
        foreach (CodeFile file in code.Files)
        {
            string note = file switch
            {
                { Name: CodeEntry.FileName } => ", generated: how the code is started",
                { Name: ServerRecord.FileName } => ", generated: what its server asks of the sites",
                { Text: null } => ", binary",
                _ => "",
            };
            string size = Figures.Count(file.Content.Length, "byte");
            messages.Inform($"  {file.Name.PadRight(width)}  {size}{note}");
        }

        if (DescribeOmissions(model, code) is { } notice)
        {
            messages.Inform(notice);
        }
    }

    /// <summary>Runs the code until it has built its model. Returns the run with the model that it starts from.</summary>
    /// <param name="agreed">Returns the shape of the sites' examples. It is called only if nothing else gives that.</param>
    public static FederationOptions Initialise(
        PreparedCode code, FederationOptions run, Func<InputShape> agreed, MessageSink messages)
    {
        if (run.Model.From is { } given)
        {
            return Complete(code, run, given, agreed, messages);
        }

        InputShape? shape = code.NeedsShape(run) ? FindShape(run) ?? agreed() : null;
        string size = Figures.Count(Run(code, run, shape, messages), "parameter");
        messages.Inform($"Made the initial model{(shape is null ? "" : $" for {shape}")}: {size}.");
        return StartFromMade(code, run, shape);
    }

    private static FederationOptions StartFromMade(PreparedCode code, FederationOptions run, InputShape? shape)
    {
        StartingModel first = new StartingModel(code.InitialModel).Identified(out _);
        return run with { Model = run.Model with { From = first, MadeFor = shape?.ToString() } };
    }

    /// <summary>
    /// Checks code whose initial weights are given. Seed nodes know a model only from its file, so the code adds what the file
    /// lacks: a new head, and for a network, its other tensors and their roles.
    /// </summary>
    private static FederationOptions Complete(
        PreparedCode code, FederationOptions run, StartingModel given, Func<InputShape> agreed, MessageSink messages)
    {
        if (run.Model.IsAdapted)
        {
            // Each site compares the recorded protections with the run, under its own waivers.
            TrainerOptions waiving = run.Trainer with { WaivedProtections = TrainerSettings.Protections };
            code.Run(run with { Trainer = waiving, Model = run.Model with { From = null } }, shape: null, _ => { });
            return run;
        }

        // A file that this code has made needs neither the sites nor their data.
        bool isSent = run.Model.Code is not { IsRequired: false }, getsRows = PreparedCode.GetsRows(run);
        bool isForeign = !given.IsStored && run.Run.RoundsMax > 0 && !IsMadeBy(given, run.Model.Code);
        InputShape? shape = isSent && getsRows ? FindShape(run) : null;
        InputShape? asked = shape is null && isSent && isForeign && code.NeedsShape(run) ? agreed() : null;
        bool canRun = getsRows ? (shape ?? asked) is not null || !code.NeedsShape(run) : isForeign && !run.Model.IsOfScript;
        if (!isSent || !canRun)
        {
            code.RequireSyntax(run);
            return run;
        }

        Run(code, run, shape ?? asked, messages);
        messages.WarnAll(code.Omissions);
        bool isComplete = given.IsStored || (run.Model.IsOfScript && code.Omissions is []);
        return isComplete ? run : StartFromMade(code, run, asked);
    }

    private static bool IsMadeBy(StartingModel model, RunCode? code) =>
        ModelCard.Read(model.Open().Notes, model.Path).Code is { } maker && (maker == code?.Digest || maker == code?.Archive);

    private static int Run(PreparedCode code, FederationOptions run, InputShape? shape, MessageSink messages)
    {
        try
        {
            return code.Run(run, shape, messages.ReportStatus);
        }
        catch (MalformedInputException error)
        {
            throw new MalformedInputException(
                $"{(run.Model.From is null ? "making the initial model" : "trying the code")} on this machine",
                code.InOwnFolder(error.Message, run.Model) + Advise(code, run));
        }
    }

    private static string Advise(PreparedCode code, FederationOptions run)
    {
        if (code.Archive is { } packed && DescribeOmissions(run.Model, packed) is { } notice)
        {
            return $" {notice}";
        }

        if (code.IsConfined(run))
        {
            return " It ran in the sandbox, as at the sites: without the network, and with only its own files "
                + "(docs/reference/site-code.md#the-sandbox). If the sites allow more, say so with "
                + "--set trainer.sandbox.files=[PATH] or trainer.sandbox.kind=none.";
        }

        return run is { Data.Source: DataSource.None, Model.Kind: ModelKind.Python }
            ? " If the code needs a site's data to start, give it a sample here, or set model.from." : "";
    }

    private static InputShape? FindShape(FederationOptions run) =>
        run.Data.Source == DataSource.Declared ? InputShape.StatedBy(run.Data) : MeasureGeneratedShape(run);

    private static InputShape MeasureGeneratedShape(FederationOptions run)
    {
        ExampleSet like = ExampleSources.Require(run).Train[0];
        return new(like.FeatureCount, like.ClassCount, like.TargetCount, like.Picture?.ToArray());
    }

    private static string? DescribeOmissions(ModelOptions model, CodeArchive code)
    {
        Omission[] omitted = [.. CodePacker.ListOmissions(model)];
        List<string> sentences =
        [
            .. omitted.GroupBy(each => each.Reason, each => each.Name)
                .Select(names => $"Left out, because {names.Key}: {Quote.List([.. names])}."),
        ];
        string[] named = [.. CodePacker.LeftOut(model, code).Except(omitted.Select(each => each.Name))];
        if (named is not [])
        {
            sentences.Add($"Left out, although the code names them: {string.Join(", ", named)}.");
        }

        if (sentences is [])
        {
            return null;
        }

        return $"{string.Join(' ', sentences)} If the sites need one and may see it, add it to model.files, as in "
            + "--set 'model.files=[NAME]'.";
    }
}
