namespace FedActors.Jobs;

/// <summary>Translates a public job into the choices and settings that the commands also start from.</summary>
internal static class RunJobs
{
    // The default of PyTorch's Adam. The default for built-in models suits only plain SGD.
    private const string LoopRate = "training.learning-rate=0.001";

    public static RunJob ForCluster(Job job, UserFailure failure)
    {
        RunJob translated = Translate(job, hasOwnData: LoadsOwnData(job));
        if (translated.Network is { File: var assembly } && !File.Exists(assembly))
        {
            throw new UsageException($"{job.Network!.Type.Name} is in no assembly file that could be sent to the sites. Move it "
                + "into a class library, or do not publish the program as a single file.");
        }

        return translated with { Overrides = translated.Overrides with { Installed = job.Code.ToCatalogue(failure.Report) } };
    }

    public static bool LoadsOwnData(Job job) => job is { Network.LoadsData: true, Definition.Label: null, NeedsImages: false };

    /// <param name="hasOwnData">Whether FedActors reads no data, because the network gets them by other means.</param>
    /// <exception cref="InvalidJobException">A property contradicts a setting or the kind of job.</exception>
    public static RunJob Translate(Job job, bool hasOwnData)
    {
        string[] typed = [.. ListTypedSettings(job)];
        if (Validate(job, typed, hasOwnData).ToArray() is [_, ..] causes)
        {
            throw new InvalidJobException(causes);
        }

        RunJob definition = job.Definition;
        List<string> settings = [];
        if (job.Network is { } network)
        {
            definition = definition with { Model = null, PrefersAuto = false, Network = network.Describe() };
            settings.AddRange(network.HasLoop ? [LoopRate] : []);
        }

        if (hasOwnData)
        {
            settings.Add("data.source=none");
        }
        else if (PredictsNoColumn(job))
        {
            definition = definition with { Label = DataRequest.NoLabel, IsRegression = true };
        }

        string[] all = [.. settings, .. typed, .. job.Settings];
        return definition with
        {
            IsMasked = job.Masked, Epsilon = job.Epsilon, Overrides = new() { Settings = all },
            AsksAboutSeries = job.Definition is { Label: not null } or { File: not null },
        };
    }

    /// <inheritdoc cref="DefaultModel.Choose" path="/summary"/>
    /// <param name="sites">0 if the job's run file divides a table among the sites.</param>
    public static RunJob ChooseModel(RunJob job, int sites)
    {
        IReadOnlyList<string> stated = job.CollectOverrides().Settings;
        if (job.File is not { } file)
        {
            return DefaultModel.Choose(job, TabularSettings.Reader, stated, sites);
        }

        string[] model = sites == 0
            ? DefaultModel.ChooseForFile(TabularSettings.Reader, file, stated, SettingPlace.Simulate)
            : DefaultModel.ChooseForFile(TabularSettings.Reader, file, stated, SettingPlace.Start, sites);
        return job with { Overrides = job.Overrides with { Settings = [.. model, .. job.Overrides.Settings] } };
    }

    /// <summary>Returns all that a job states, as <c>path=value</c>, without the defaults and what is in its file.</summary>
    /// <param name="directory">The directory to which the path of the user's network is relative.</param>
    public static string[] ListSettings(RunJob job, bool hasImages, string directory) =>
    [
        .. JobSettings.Choose(job, hasImages), .. job.Network?.ListSettings(directory) ?? [], .. job.CollectOverrides().Settings,
    ];

    private static bool PredictsNoColumn(Job job) => job is { Network: not null, Definition.Label: null, NeedsImages: false };

    private static IEnumerable<string> ListTypedSettings(Job job)
    {
        bool growsTrees = job.Definition.Model == "trees";
        (string Name, object? Value)[] properties =
        [
            ("name", job.Name), ("seed", job.Seed), ("run.deadline", job.Deadline), ("run.cohort", job.SitesPerRound),
            (growsTrees ? "model.trees.count" : "run.rounds", job.Rounds),
            (growsTrees ? "model.trees.learning-rate" : "training.learning-rate", job.LearningRate),
            ("training.batch-size", job.BatchSize),
        ];
        return properties.Where(each => each.Value is not null).Select(each => SettingText.Format(each.Name, each.Value));
    }

    private static IEnumerable<string> Validate(Job job, string[] typed, bool hasOwnData)
    {
        IEnumerable<string> named = job.Settings.Select(SettingText.ReadName);
        foreach (string twice in typed.Except(job.Settings).Select(SettingText.ReadName).Intersect(named))
        {
            yield return $"{twice} is set by a property of the job, and to another value by With. Remove one of them.";
        }

        if (job.Masked && job.Settings.Contains("aggregation.encryption=\"none\""))
        {
            yield return "Masked is true, but aggregation.encryption is none. Remove one of them.";
        }

        if (job.Network is not { } network)
        {
            yield break;
        }

        if (job.Definition is not { File: null, Analysis: null, Model: null or "cnn" })
        {
            yield return $"{network.Type.Name} can replace only the default model of Classify, Regress or ClassifyImages.";
        }

        if (PredictsNoColumn(job) && !hasOwnData && !network.Evaluates)
        {
            yield return $"The job has no label to score {network.Type.Name} against. Derive from TorchTrainer and override "
                + $"Evaluate, or use Job.Classify(label).WithNetwork<{network.Type.Name}>().";
        }

        if (hasOwnData && !PredictsNoColumn(job))
        {
            yield return $"A data set has its own labels. Use Job.Train<{network.Type.Name}>() for sites with a data set.";
        }
    }
}
