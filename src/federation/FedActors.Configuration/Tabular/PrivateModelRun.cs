using FedActors.Analyses.Fitters.PrivateModels;
using FedActors.Data.Images;

namespace FedActors.Configuration.Tabular;

/// <summary>
/// The configuration rules for a linear model, network or CNN with <c>person-privacy</c>, which is executed as a study with one
/// analysis.
/// </summary>
internal static class PrivateModelRun
{
    /// <summary>The shape to which images are scaled unless <c>data.declared.picture</c> states another.</summary>
    public static readonly IReadOnlyList<int> PictureDefault = [3, 32, 32];

    private static readonly string[] Used =
    [
        "model.kind", "model.hidden", "model.activation", "export", "data.declared.picture",
        .. from name in new[] { "label", "regression", "test-share" }
           from section in new[] { "data", "data.csv", "data.sql" }
           select $"{section}.{name}",
    ];

    public static bool Protects(ModelKind kind) =>
        kind is ModelKind.Softmax or ModelKind.Logistic or ModelKind.Linear or ModelKind.Mlp or ModelKind.Auto or ModelKind.Cnn;

    /// <param name="stated">The options as specified in the file.</param>
    public static StudyOptions Create(ConfigSection root, FederationOptions stated)
    {
        PersonPrivacy privacy = stated.PersonPrivacy!;
        var model = new ModelOptions { Kind = stated.Model.Kind };
        if (model.Kind == ModelKind.Mlp)
        {
            IReadOnlyList<int> hidden = root.HasValue("model.hidden") ? stated.Model.Hidden : [ModelLayers.UnitsDefault];
            model = model with { Hidden = hidden, Activation = stated.Model.Activation };
        }

        FederationOptions options = stated with
        {
            Model = model,
            Data = stated.Data with { Split = default },
            PersonPrivacy = privacy with { Numbers = privacy.Numbers ?? [] },
        };
        return new(options, CreatePlan(options));
    }

    /// <summary>Given a setting that analyses ignore, explains why a private model ignores it too, or returns null.</summary>
    public static string? WhyIgnored(string path) =>
        Used.Any(name => path == name || path.StartsWith($"{name}.", StringComparison.Ordinal))
        ? null
        : $"has no effect with {PersonPrivacy.Name}, which derives a model's steps, rate and clipping from epsilon. To set "
            + "them yourself, use training.example-privacy instead.";

    private static StudyPlan CreatePlan(FederationOptions options)
    {
        (ModelOptions model, DataRequest request) = (options.Model, TreeRun.RequestOf(options.Data));
        bool readsImages = model.Kind == ModelKind.Cnn, isNetwork = model.Kind == ModelKind.Mlp;
        IReadOnlyList<int> picture = options.Data.Declared.Picture is [] ? PictureDefault : options.Data.Declared.Picture;
        (string Name, IReadOnlyList<string> Values)[] settings =
        [
            ("family", [SettingType.Kebab(model.Kind)]),
            ("label", TreeRun.One(readsImages ? LabelledImages.Label : request.Label)),
            ("regression", TreeRun.One(request.Regression == true || model.Kind == ModelKind.Linear)),
            ("test-share", TreeRun.One(request.TestShare)),
            ("hidden", isNetwork ? [.. model.Hidden.SelectMany(units => TreeRun.One(units))] : []),
            ("activation", isNetwork ? [SettingType.Kebab(model.Activation)] : []),
            ("picture", readsImages ? [.. picture.SelectMany(size => TreeRun.One(size))] : []),
        ];
        var values = new SortedDictionary<string, IReadOnlyList<string>>(
            settings.Where(each => each.Values.Count > 0).ToDictionary(), StringComparer.Ordinal);
        return new StudyPlan([new AnalysisSpec(StudyPlan.PrivateModelKind, StudyPlan.PrivateModelKind, values)]);
    }
}
