namespace FedActors.Federation.Tasks;

/// <summary>The metadata of model files that follow from a run's settings. The examples add theirs when they are read.</summary>
internal static class RunCard
{
    /// <param name="hasClasses">Whether the label is a class; null if only the settings say so.</param>
    public static ModelCard Describe(FederationOptions options, bool? hasClasses = null) => new()
    {
        RunId = options.Run.RunId,
        Code = options.Model.Code?.Identity,
        Privacy = ExampleStatement.Describe(options.Run.Local),
        Settings = options.Model.IsOfSiteCode ? options.Model.Settings : null,
        BatchSize = options.Model.IsOfProcess ? options.Run.Local.BatchSize : 0,
        Architecture = DescribeArchitecture(options.Model, hasClasses ?? options.Data.HasClasses),
        Schema = options.Data.SchemaInForce,
    };

    private static ModelArchitecture? DescribeArchitecture(ModelOptions model, bool hasClasses) => model switch
    {
        { Kind: ModelKind.None } or { IsKnownToSites: true } => null,
        { IsBuiltInNetwork: true } => new ModelArchitecture
        {
            Kind = SettingType.Kebab(model.Kind), Loss = Loss.CrossEntropy,
            Layers = model.Layers.SequenceEqual(ConvolutionalNetwork.Usual) ? null : model.Layers,
        },
        _ => ModelArchitecture.Of(ModelSpecs.Of(model, features: 1, outputs: 2, hasClasses)),
    };
}
