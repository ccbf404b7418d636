namespace FedActors.Configuration.Options;

/// <summary>Turns the settings of a dense model into its layers.</summary>
internal static class ModelSpecs
{
    public static ModelSpec Of(ModelOptions model, ExampleSet examples) => Of(
        model, examples.FeatureCount, examples.IsClassification ? examples.ClassCount : examples.TargetCount, examples.IsClassification);

    public static ModelSpec Of(ModelOptions model, int features, int outputs, bool isClassification)
    {
        Initialisation initialisation = model.Initialisation switch
        {
            InitialisationKind.Auto => model.Kind == ModelKind.Mlp ? Initialisation.PyTorch : Initialisation.Zeros,
            InitialisationKind.Pytorch => Initialisation.PyTorch,
            InitialisationKind.GlorotUniform => Initialisation.GlorotUniform,
            InitialisationKind.HeUniform => Initialisation.HeUniform,
            _ => Initialisation.Zeros,
        };
        return model.Kind switch
        {
            ModelKind.Softmax => ModelSpec.SoftmaxRegression(features, outputs, initialisation),
            ModelKind.Logistic => ModelSpec.LogisticRegression(features, initialisation),
            ModelKind.Linear => ModelSpec.LinearRegression(features, outputs, initialisation),
            _ => ModelSpec.Mlp(
                [features, .. model.Hidden, outputs], model.Activation,
                isClassification ? Loss.CrossEntropy : Loss.MeanSquaredError, initialisation, model.Normalisation, model.Groups),
        };
    }

    /// <summary>The model's tensors by name, as many as there will be; how long they are only the examples tell.</summary>
    public static ModelShape OutlineOf(ModelOptions model) =>
        model.Kind == ModelKind.None || model.IsOfProcess ? ModelShape.Flat(1)
            : Of(model, features: 1, outputs: 2, isClassification: model.Kind != ModelKind.Linear).Shape;
}
