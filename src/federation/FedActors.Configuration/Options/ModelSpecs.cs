namespace FedActors.Configuration.Options;

/// <summary>Builds the layer specification of a dense model from its settings.</summary>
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

    /// <summary>Returns the model's tensor names with placeholder sizes. The real sizes depend on the data.</summary>
    public static ModelShape OutlineOf(ModelOptions model) =>
        model.Kind == ModelKind.None || model.IsOfProcess ? ModelShape.Flat(1)
            : Of(model, features: 1, outputs: 2, isClassification: model.Kind != ModelKind.Linear).Shape;
}
