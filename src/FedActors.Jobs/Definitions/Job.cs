using System.Collections.Immutable;
using FedActors.Core.Strategies;

namespace FedActors;

/// <summary>
/// What a run computes. The same job runs on a <see cref="LocalFederation"/>, a <see cref="SimulatedFederation"/> and a
/// <see cref="ClusterFederation"/>. It is immutable. What it leaves open gets the defaults of <c>fedactors init</c>.
/// </summary>
/// <example>
/// <code>
/// Job job = Job.Classify(nameof(Patient.Died), ModelType.Dense) with { Rounds = 30, Masked = true };
/// job = job.With("data.ignored", new[] { "Name" });
/// </code>
/// </example>
public sealed record Job
{
    private Job(RunJob definition) => Definition = definition;

    /// <summary>The run's name. A cluster needs a new one for each run, and makes one up if this is null.</summary>
    public string? Name { get; init; }

    /// <summary>The number of rounds, or of trees. If it is null, a network trains until it stops improving.</summary>
    public int? Rounds { get; init; }

    /// <summary>The random seed. With fixed pacing, the same seed and rows give the same model.</summary>
    public int? Seed { get; init; }

    /// <summary>The sites' learning rate.</summary>
    public double? LearningRate { get; init; }

    /// <summary>The number of examples in a training batch. A network also scores no more than this at once.</summary>
    public int? BatchSize { get; init; }

    /// <summary>
    /// How long a round waits for stragglers, which gives fixed pacing. If it is null, slow sites get shorter tasks instead.
    /// </summary>
    public TimeSpan? Deadline { get; init; }

    /// <summary>The number of sites that a round asks; null for all that are present.</summary>
    public int? SitesPerRound { get; init; }

    /// <summary>Whether updates are masked, so that the seed node sees only their sum. That needs three sites.</summary>
    public bool Masked { get; init; }

    /// <summary>
    /// The budget of differential privacy for each person; null for none. The run derives its noise and training, but the
    /// names of the columns and categories must be public.
    /// </summary>
    /// <example>
    /// <code>
    /// Job job = (Job.Classify("Died") with { Epsilon = 3 })
    ///     .With("person-privacy.numbers", new[] { "Age", "Weight" })
    ///     .With("person-privacy.levels.Died", new[] { "false", "true" });
    /// </code>
    /// </example>
    public double? Epsilon { get; init; }

    internal RunJob Definition { get; init; }

    /// <summary>Whether the sites must have image folders.</summary>
    internal bool NeedsImages { get; init; }

    /// <summary>Null for a built-in model.</summary>
    internal CallerNetwork? Network { get; init; }

    internal InstalledCode Code { get; init; } = InstalledCode.None;

    /// <summary>Settings as <c>path=value</c>. A later one overrides an earlier one.</summary>
    internal ImmutableList<string> Settings { get; init; } = [];

    /// <summary>
    /// Learns to predict the class in a column of the sites' tables, with <see cref="ModelType.Auto"/>. The model is linear if
    /// there are fewer than three sites, or if the job states something that Auto excludes, such as <see cref="Rounds"/>.
    /// </summary>
    public static Job Classify(string label) => new(new RunJob { Label = RequireText(label), PrefersAuto = true });

    /// <summary>Learns to predict the class in a column of the sites' tables, with this kind of model.</summary>
    public static Job Classify(string label, ModelType model) =>
        new(new RunJob { Label = RequireText(label), Model = NameModel(model) });

    /// <summary>Learns to predict the number in a column, with the model that <see cref="Classify(string)"/> chooses.</summary>
    public static Job Regress(string label) =>
        new(new RunJob { Label = RequireText(label), IsRegression = true, PrefersAuto = true });

    /// <summary>Learns to predict the number in a column of the sites' tables, with this kind of model.</summary>
    public static Job Regress(string label, ModelType model) =>
        new(new RunJob { Label = RequireText(label), IsRegression = true, Model = NameModel(model) });

    /// <summary>Learns to forecast the number in a column from its past, with <see cref="ModelType.Auto"/>.</summary>
    /// <param name="label">The column to forecast.</param>
    /// <param name="time">The column of dates and times, or several as in <c>"[Date, Hour]"</c>.</param>
    /// <param name="horizon">How far ahead the model forecasts.</param>
    public static Job Forecast(string label, string time, TimeSpan horizon) => Regress(label, ModelType.Auto)
        .With("data.time-column", RequireText(time))
        .With("model.horizon", FormattableString.Invariant($"{horizon.TotalSeconds}s"));

    /// <summary>Learns to classify the sites' images, which are in one subfolder for each class.</summary>
    public static Job ClassifyImages(ModelType model = ModelType.Cnn) =>
        new(new RunJob { Model = NameModel(model) ?? "softmax" }) { NeedsImages = true };

    /// <summary>Fits a generalised linear model, with the estimates that the pooled rows would give.</summary>
    /// <param name="formula">The model in R's notation, such as <c>Died ~ Age + Sex</c>.</param>
    /// <param name="family">The distribution of the outcome.</param>
    public static Job Glm(string formula, GlmFamily family) =>
        new(new RunJob { Analysis = JobSettings.Glm, Formula = RequireText(formula), Family = SettingType.Kebab(family) });

    /// <summary>Fits a Cox model. Each site must grant the permission <c>event-times</c>.</summary>
    /// <param name="formula">The model in R's notation, such as <c>Surv(Months, Died) ~ Treatment</c>.</param>
    public static Job Cox(string formula) => new(new RunJob { Analysis = "cox", Formula = RequireText(formula) });

    /// <summary>Estimates survival curves.</summary>
    /// <inheritdoc cref="Cox"/>
    public static Job KaplanMeier(string formula) =>
        new(new RunJob { Analysis = "kaplan-meier", Formula = RequireText(formula) });

    /// <summary>Summarises each column over all sites.</summary>
    public static Job Describe() => new(new RunJob { Analysis = JobSettings.Describe });

    /// <summary>Reads a run file. Properties and settings that you then give override the file's.</summary>
    /// <exception cref="InvalidJobException">The file is missing, or is not valid HOCON.</exception>
    public static Job Load(string path)
    {
        string file = Path.GetFullPath(path);
        JobErrors.Translate(() => ConfigurationLoader.Load(file, []));
        return new Job(new RunJob { File = file });
    }

    /// <summary>Returns the job with any setting of a run file. A run rejects unknown names before it trains.</summary>
    /// <param name="name">The setting's path, such as <c>training.batch-size</c>.</param>
    /// <param name="value">A number, text, Boolean, enum, <see cref="TimeSpan"/>, a list or dictionary of these, or null.</param>
    /// <exception cref="ArgumentException">The name is no path, or the value has another type.</exception>
    public Job With(string name, object? value) => this with { Settings = Settings.Add(SettingText.Format(name, value)) };

    /// <summary>Returns the job with your own strategy. Each member of a cluster needs it too, from <c>AddStrategy</c>.</summary>
    /// <typeparam name="TStrategy">Its constructor takes <see cref="IStrategySettings"/>, or nothing.</typeparam>
    public Job WithStrategy<TStrategy>()
        where TStrategy : Strategy =>
        With("strategy.name", InstalledCode.NameStrategy(typeof(TStrategy))) with { Code = Code.AddStrategy(typeof(TStrategy)) };

    /// <summary>
    /// Returns the job with your own selection of sites. A cluster uses the instance of the same class that its seed nodes have
    /// from <c>AddSelection</c>.
    /// </summary>
    public Job WithSelection(ISiteSelection selection) =>
        With("selection.name", InstalledCode.NameOwn(selection)) with { Code = Code.Add(selection) };

    /// <summary>
    /// Returns the job with your own rule instead of the mean. A cluster uses the instance of the same class that its seed nodes
    /// have from <c>AddRule</c>.
    /// </summary>
    public Job WithRule(IAggregationRule rule) =>
        With("aggregation.rule", InstalledCode.NameOwn(rule)) with { Code = Code.Add(rule) };

    /// <summary>Returns the text of a run file for <c>fedactors start</c>, with the defaults written out.</summary>
    /// <param name="sites">The number of sites, on which the quorum depends.</param>
    /// <exception cref="InvalidJobException">The job is invalid.</exception>
    public string ToRunFile(int sites) => JobErrors.Translate(() => RunFileText.Write(this, sites));

    internal static Job ForNetwork(CallerNetwork network) => new(new RunJob()) { Network = network };

    private static string RequireText(string text, [CallerArgumentExpression(nameof(text))] string? name = null)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(text, name);
        return text;
    }

    /// <summary>Returns null for the linear model, whose kind depends on the label.</summary>
    private static string? NameModel(ModelType model) => model switch
    {
        ModelType.Linear => null,
        ModelType.Dense => "mlp",
        ModelType.Trees => "trees",
        ModelType.Auto => JobSettings.Auto,
        ModelType.Cnn => "cnn",
        ModelType.ResNet18 => "resnet18",
        _ => throw new ArgumentOutOfRangeException(nameof(model), model, null),
    };
}

/// <summary>A built-in model.</summary>
public enum ModelType
{
    /// <summary>Linear or logistic regression, trained in rounds.</summary>
    Linear,

    /// <summary>A network of dense layers.</summary>
    Dense,

    /// <summary>Boosted trees, for tables.</summary>
    Trees,

    /// <summary>A small convolutional network, for images. It needs <c>fedactors install-trainer</c>.</summary>
    Cnn,

    /// <summary>ResNet-18, for images. It needs <c>fedactors install-trainer</c>.</summary>
    ResNet18,

    /// <summary>The best of linear models and boosted trees on planned features, for tables.</summary>
    Auto,
}

/// <summary>The distribution of a generalised linear model's outcome.</summary>
public enum GlmFamily
{
    /// <summary>Linear regression.</summary>
    Gaussian,

    /// <summary>Logistic regression.</summary>
    Binomial,

    /// <summary>Regression of counts.</summary>
    Poisson,
}
