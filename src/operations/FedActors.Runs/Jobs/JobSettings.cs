namespace FedActors.Runs.Jobs;

/// <summary>Validates the choices of a job, and turns them into settings of the form <c>path=value</c>.</summary>
internal static class JobSettings
{
    public const string Describe = "describe", Glm = "glm";

    public const string FormulaHelp = "With --analysis glm, cox or kaplan-meier: the model in R's notation, such as "
        + "'outcome ~ age + sex' or 'Surv(months, died) ~ treatment'.";

    public const string FamilyHelp =
        "With --analysis glm: binomial (logistic regression), gaussian (linear regression) or poisson (counts).";

    public const string Auto = "auto";

    private const string Linear = "linear";

    private static readonly string[] TableModels = [Auto, "softmax", "logistic", Linear, "mlp", "trees"];
    private static readonly string[] ImageModels = ["cnn", "resnet18", "softmax", "mlp"];

    public static IReadOnlyList<string> BuiltInModels { get; } = [.. TableModels.Union(ImageModels)];

    public static string NameLinear(bool isRegression) => isRegression ? Linear : "softmax";

    /// <summary>Returns the settings of a job whose data are on other machines. A model without a label is for images.</summary>
    public static IReadOnlyList<string> ChooseForCluster(RunJob job)
    {
        bool needsTables = job.Label is not null || job.Analysis is not null || job.IsRegression;
        bool hasImages = !needsTables && (ImageModels.Contains(job.Model) || job.FindOwnNetwork() is not null);
        return Choose(job, hasImages);
    }

    /// <summary>Returns the job's settings. The list is empty if the job has a run file, or defines no run.</summary>
    /// <exception cref="UsageException">The choices contradict each other or are incomplete.</exception>
    public static IReadOnlyList<string> Choose(RunJob job, bool hasImages)
    {
        RequireOneDefinition(job);
        OwnNetwork? network = job.FindOwnNetwork();
        if (network is not { Kind: ModelKind.Module or ModelKind.Nvflare })
        {
            Refuse(job, "--model FILE.dll or an NVFlare script", "--class");
        }

        bool isScriptWithoutData = network is { Kind: ModelKind.Python } && !hasImages && job.Label is null;
        if (network is not null && (network.IsAdapted || isScriptWithoutData))
        {
            return ChooseOwnData(job, network);
        }

        RefuseIneffectiveChoices(job, hasImages);
        if (hasImages && job.File is null)
        {
            return [$"model.kind={FindModelKind(job, network, ImageModels, "image folders") ?? "cnn"}"];
        }

        if (job.Analysis is not null)
        {
            return ChooseAnalysis(job);
        }

        return job.Label is null ? [] : ChooseTableModel(job, network, job.Label);
    }

    /// <exception cref="UsageException">Several members of the job each define a run.</exception>
    public static void RequireOneDefinition(RunJob job)
    {
        if (ListGiven(job, "--label", "--analysis", "--run") is [var first, var second, ..])
        {
            throw new UsageException($"{first} and {second} both define the run. Specify only one of them.");
        }
    }

    private static void RefuseIneffectiveChoices(RunJob job, bool hasImages)
    {
        if (hasImages)
        {
            Refuse(job, "tables. A folder without Parquet files is read as images, with a subfolder per class",
                "--label", "--analysis", "--regression");
        }

        bool classifiesImages = hasImages && job.File is null;
        if (job.Label is null && !classifiesImages)
        {
            Refuse(job, "--label COLUMN or image folders. With --run, or for a network that loads its own data, name the model "
                + "in the run file", "--model");
        }

        if (job.Label is null)
        {
            Refuse(job, "--label COLUMN", "--regression", "--horizon");
        }

        if (job.Model is not (null or Auto) || job.Network is not null)
        {
            Refuse(job, "--model auto", "--horizon");
        }

        if (job.Analysis is null or Describe)
        {
            Refuse(job, "--analysis glm, cox or kaplan-meier", "--formula");
        }

        if (job.Analysis != Glm)
        {
            Refuse(job, "--analysis glm", "--family");
        }
    }

    private static List<string> ChooseOwnData(RunJob job, OwnNetwork network)
    {
        if (ListGiven(
            job, "--label", "--regression", "--horizon", "--analysis", "--formula", "--family", "--run") is [var option, ..])
        {
            throw new UsageException($"{option} does not apply, because {network.File} loads its own data here. Remove it.");
        }

        return [$"model.kind={SettingType.Kebab(network.Kind)}", "data.source=none"];
    }

    private static List<string> ChooseTableModel(RunJob job, OwnNetwork? network, string label)
    {
        bool isRegression = job.IsRegression || job.Model == Linear || job.Horizon is not null;
        string usualKind = job.Horizon is null ? NameLinear(isRegression) : Auto;
        string kind = FindModelKind(job, network, TableModels, "tables") ?? usualKind;
        if (isRegression && (kind is "softmax" or "logistic"))
        {
            throw new UsageException($"--model {kind} predicts classes, but --regression predicts a number. Remove one of them.");
        }

        List<string> settings = [$"model.kind={kind}", $"data.label={HoconText.Quoted(label)}"];
        if (isRegression)
        {
            settings.Add("data.regression=true");
        }

        if (job.Horizon is not null)
        {
            settings.Add($"model.horizon={HoconText.Quoted(job.Horizon)}");
        }

        return settings;
    }

    private static List<string> ChooseAnalysis(RunJob job)
    {
        List<string> settings = [$"analysis.kind={job.Analysis}"];
        if (job.Analysis != Describe)
        {
            string formula = job.Formula ?? throw new UsageException($"--analysis {job.Analysis} needs --formula. {FormulaHelp}");
            settings.Add($"analysis.formula={HoconText.Quoted(formula)}");
        }

        if (job.Analysis == Glm)
        {
            string family = job.Family ?? throw new UsageException($"--analysis {Glm} needs --family. {FamilyHelp}");
            settings.Add($"analysis.family={family}");
        }

        return settings;
    }

    /// <summary>Returns the value of <c>model.kind</c>, or null if the job names no model.</summary>
    private static string? FindModelKind(RunJob job, OwnNetwork? network, string[] kinds, string data)
    {
        if (network is not null)
        {
            return SettingType.Kebab(network.Kind);
        }

        if (job.Model is not null && !kinds.Contains(job.Model))
        {
            throw new UsageException($"--model is {job.Model}; for {data}, expected {string.Join(", ", kinds)}, or the path of "
                + "your own network (.py, .dll, .pt, or a Flower app's folder).");
        }

        return job.Model;
    }

    /// <summary>Throws "OPTION applies only with NEEDED" if the job has one of the options.</summary>
    private static void Refuse(RunJob job, string needed, params string[] options)
    {
        if (ListGiven(job, options) is [var option, ..])
        {
            throw new UsageException($"{option} applies only with {needed}.");
        }
    }

    /// <summary>Returns those of the options that the job sets. Messages name a member by its command-line option.</summary>
    private static string[] ListGiven(RunJob job, params string[] options) => Array.FindAll(options, option => option switch
    {
        "--run" => job.File is not null,
        "--label" => job.Label is not null,
        "--regression" => job.IsRegression,
        "--horizon" => job.Horizon is not null,
        "--model" => job.Model is not null,
        "--class" => job.ModelClass is not null,
        "--analysis" => job.Analysis is not null,
        "--formula" => job.Formula is not null,
        "--family" => job.Family is not null,
        _ => throw new ArgumentOutOfRangeException(nameof(options), option, null),
    });
}
