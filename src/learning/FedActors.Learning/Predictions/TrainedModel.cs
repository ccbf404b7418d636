namespace FedActors.Learning.Predictions;

/// <summary>A model ready for prediction: its layers, their parameters, and the meaning of its features and outputs.</summary>
/// <param name="Parameters">The parameters, in the order of <see cref="ModelSpec.Shape"/>.</param>
internal sealed record TrainedModel(ModelSpec Spec, ModelVector Parameters, ModelCard Card)
{
    /// <summary>Whether the model predicts classes instead of values.</summary>
    public bool IsClassifier => Spec.Loss != Loss.MeanSquaredError;

    /// <summary>The number of classes, or of regression outputs.</summary>
    public int AnswerCount => Spec.Loss == Loss.BinaryCrossEntropy ? 2 : Spec.Outputs;

    public OutputLink Link => Spec.Loss switch
    {
        Loss.BinaryCrossEntropy => OutputLink.Logistic,
        Loss.CrossEntropy => OutputLink.CreateSoftmax(Spec.Outputs),
        _ when Card.IsNonNegative => OutputLink.NonNegative,
        _ => OutputLink.Identity with { Margins = Spec.Outputs },
    };

    /// <summary>Converts an output of the last layer to a margin, which for a regression is in the label's units.</summary>
    public (double Mean, double Deviation) OutputScale =>
        !IsClassifier && Card.Schema is { Label: var label } ? (label.Mean, label.Deviation) : (0, 1);

    public Sha256Digest Digest => ModelFile.Digest(Parameters);

    /// <param name="other">A model card whose entries override those in the file.</param>
    /// <exception cref="MalformedInputException">The file is not a model, or lacks the information needed to run it.</exception>
    public static TrainedModel Open(string path, ModelCard? other = null)
    {
        using FileStream file = File.OpenRead(path);
        return Read(file, path, other);
    }

    /// <inheritdoc cref="Open"/>
    public static TrainedModel Read(Stream file, string path, ModelCard? other = null)
    {
        IReadOnlyDictionary<string, string> notes = SafetensorsReader.ReadNotes(file, path);
        if (TensorRoles.Read(notes, path) is { Kept: not [] })
        {
            throw RefuseOwnCode(path);
        }

        ModelCard card = ModelCard.Read(notes, path);
        return Of(SafetensorsReader.ReadModel(file, path), card with
        {
            Architecture = other?.Architecture ?? card.Architecture,
            Schema = other?.Schema ?? card.Schema,
        }, path);
    }

    /// <summary>Arranges a file's tensors in layer order.</summary>
    /// <param name="tensors">The tensors in file order. Extra tensors that a strategy added are ignored.</param>
    /// <param name="source">The file name to use in error messages.</param>
    /// <exception cref="MalformedInputException">The tensors do not form a model that this release can run.</exception>
    public static TrainedModel Of(ModelVector tensors, ModelCard card, string source)
    {
        try
        {
            return Arrange(tensors, card, source);
        }
        catch (MalformedInputException) when (card is { Architecture: null, Settings: not null })
        {
            throw RefuseOwnCode(source);
        }
    }

    private static MalformedInputException RefuseOwnCode(string source) => new(source, "it holds the weights of your own script "
        + "or module, which FedActors cannot run or convert without that code. Load them into your network, and export that "
        + "(docs/reference/predictions.md).");

    private static TrainedModel Arrange(ModelVector tensors, ModelCard card, string source)
    {
        ModelArchitecture architecture = card.Architecture ?? Guess(ModelArchitecture.SizesOf(tensors.Shape, source), card.Schema, source);
        ModelSpec spec = architecture.SpecOf(tensors.Shape, source);
        var model = new ModelVector(spec.Shape);
        foreach (TensorShape wanted in spec.Shape.Tensors)
        {
            if (tensors.Shape.Find(wanted.Name) is not { } found || !found.Dimensions.SequenceEqual(wanted.Dimensions))
            {
                throw new MalformedInputException(source,
                    $"the model needs a tensor {wanted.Name}[{InvariantText.Join(", ", wanted.Dimensions)}], which is missing.");
            }

            tensors[found].CopyTo(model[wanted]);
        }

        return new TrainedModel(spec, model, card).Fitting(source);
    }

    /// <summary>Writes the model as a safetensors file, with the metadata needed to use it.</summary>
    public void Write(Stream destination) => SafetensorsWriter.Write(destination, Parameters, (Card with { Architecture = ModelArchitecture.Of(Spec) }).ToNotes());

    /// <summary>
    /// Infers the architecture of a file that has no metadata, such as one from another program or an earlier release. This is
    /// possible only if the model has no hidden layers.
    /// </summary>
    private static ModelArchitecture Guess(int[] sizes, Schema? schema, string source) => sizes.Length > 2
        ? throw new MalformedInputException(source,
            "the model has hidden layers, but the file does not record their activation function. Write the file again with "
            + "this version, or add the metadata entry "
            + """fedactors.model = {"kind":"mlp","loss":"cross-entropy","activation":"relu","normalisation":"none","groups":1}.""")
        : ModelArchitecture.Of(sizes[1] > 1 && schema?.Label.IsClass != false ? ModelSpec.SoftmaxRegression(sizes[0], sizes[1])
            : schema?.Label.IsClass == true ? ModelSpec.LogisticRegression(sizes[0]) : ModelSpec.LinearRegression(sizes[0], sizes[1]));

    private TrainedModel Fitting(string source)
    {
        if (Card.Schema is not { } schema)
        {
            return this;
        }

        string? flaw = schema.FeatureCount != Spec.Features ? $"the model takes {Spec.Features} features; its schema has {schema.FeatureCount}"
            : schema.Label.IsClass != IsClassifier ? $"the model predicts {(IsClassifier ? "classes" : "values")}; its schema "
                + $"declares that \"{schema.Label.Name}\" is {(IsClassifier ? "a number" : "a class")}"
            : schema.OutputCount != AnswerCount ? $"the model has {AnswerCount} classes; its schema has {schema.OutputCount}"
            : null;
        return flaw is null ? this : throw new MalformedInputException(source, $"{flaw}. Use the schema that the model was "
            + "trained with.");
    }
}
