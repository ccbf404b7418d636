namespace FedActors.Learning.Onnx;

/// <summary>
/// Writes a model as one ONNX file that takes raw table columns and gives the same results as <see cref="Scorer"/>. Numbers and
/// dates (days since 1970) are float32[rows, 1], with NaN for missing values, and categories are string[rows, 1]. A model
/// without a schema takes float32[rows, features].
/// </summary>
internal static class OnnxExport
{
    // The maximum number of parameters, chosen to stay within the 2 GiB message size limit of Protocol Buffers.
    private const int ParametersMax = 500_000_000;
    private const float Epsilon = 1e-5f;

    /// <exception cref="MalformedInputException">The model is too large for one ONNX file.</exception>
    public static byte[] Write(TrainedModel model)
    {
        if (model.Parameters.Dimension > ParametersMax)
        {
            throw new MalformedInputException("ONNX",
                $"the model has {model.Parameters.Dimension} parameters; the limit for one file is {ParametersMax}. Use the "
                + "model's safetensors file instead.");
        }

        Schema? schema = model.Card.Schema;
        string[] columns = schema is null ? ["features"] : [.. schema.Columns.Select(column => column.Name)];
        string Free(string name) => columns.Contains(name) ? Free($"{name}_") : name;
        (string label, string scores) = (Free("label"), Free(model.IsClassifier ? "probabilities" : "value"));
        var graph = new OnnxGraph([.. columns, label, scores]);
        string features = schema is null ? graph.Input("features", OnnxType.Float, model.Spec.Features) : OnnxFeatures.Add(graph, schema);
        string answers = Answers(graph, model, Layers(graph, model, features));

        // In some runtimes, Relu turns NaN into 0, so check for NaN explicitly. A row with a missing value that was not filled
        // must get no prediction instead of a wrong one.
        string isMissing = graph.Node("IsNaN", [graph.Node("ReduceSum", [features, graph.Constant([1L], 1)])]);
        answers = graph.Node("Where", [isMissing, graph.Constant([float.NaN], 1, 1), answers]);
        if (model.IsClassifier)
        {
            string best = graph.Node("ArgMax", [answers], ("axis", 1L), ("keepdims", 0L));
            string name = graph.Node("Gather", [graph.Constant(ClassNames(model)), best]);
            string isUnknown = graph.Node("Squeeze", [isMissing, graph.Constant([1L], 1)]);
            graph.Output(label, graph.Node("Where", [isUnknown, graph.Constant([""]), name]), OnnxType.Text, 0);
        }

        graph.Output(scores, answers, OnnxType.Float, model.AnswerCount);
        return graph.ToFile(model.Card.ToNotes());
    }

    /// <summary>Returns the class names, or their indices if the model has no schema.</summary>
    private static IReadOnlyList<string> ClassNames(TrainedModel model) =>
        model.Card.Schema?.Label.Classes ?? [.. Enumerable.Range(0, model.AnswerCount).Select(number => $"{number}")];

    private static string Layers(OnnxGraph graph, TrainedModel model, string features)
    {
        ModelSpec spec = model.Spec;
        string Tensor(int layer, string name)
        {
            TensorShape tensor = spec.TensorOf(layer, name);
            return graph.Constant(model.Parameters[tensor], [.. tensor.Dimensions.Select(size => (long)size)]);
        }

        string x = features;
        for (int layer = 0; layer < spec.Sizes.Count - 1; layer++)
        {
            x = graph.Node("Gemm", [x, Tensor(layer, "weight"), Tensor(layer, "bias")], ("transB", 1L));
            if (layer < spec.Sizes.Count - 2)
            {
                x = Normalised(graph, spec, x, spec.Sizes[layer + 1], name => Tensor(layer, $"norm.{name}"));
                x = graph.Node(spec.Activation switch { Activation.Relu => "Relu", Activation.Tanh => "Tanh", _ => "Sigmoid" }, [x]);
            }
        }

        return x;
    }

    private static string Normalised(OnnxGraph graph, ModelSpec spec, string x, int units, Func<string, string> tensor)
    {
        switch (spec.Normalisation)
        {
            case Normalisation.None:
                return x;
            case Normalisation.Batch:
                return graph.Node("BatchNormalization", [x, tensor("weight"), tensor("bias"), tensor("running_mean"), tensor("running_var")], ("epsilon", Epsilon));
            case Normalisation.Layer:
                return graph.Node("LayerNormalization", [x, tensor("weight"), tensor("bias")], ("axis", -1L), ("epsilon", Epsilon));
            default:
                int ofGroup = units / spec.Groups;
                string ones = graph.Constant([.. Enumerable.Repeat(1f, ofGroup)], ofGroup);
                string groups = graph.Node("Reshape", [x, graph.Constant([-1L, spec.Groups, ofGroup], 3)]);
                string even = graph.Node("Reshape", [graph.Node("LayerNormalization", [groups, ones], ("axis", -1L), ("epsilon", Epsilon)), graph.Constant([-1L, units], 2)]);
                return graph.Node("Add", [graph.Node("Mul", [even, tensor("weight")]), tensor("bias")]);
        }
    }

    private static string Answers(OnnxGraph graph, TrainedModel model, string outputs)
    {
        switch (model.Spec.Loss)
        {
            case Loss.CrossEntropy:
                return graph.Node("Softmax", [outputs], ("axis", 1L));
            case Loss.BinaryCrossEntropy:
                string ofSecond = graph.Node("Sigmoid", [outputs]), ofFirst = graph.Node("Sub", [graph.Constant([1f], 1), ofSecond]);
                return graph.Node("Concat", [ofFirst, ofSecond], ("axis", 1L));
            default:
                return model.Card.Schema is not { Label: var label } ? outputs
                    : graph.Node("Add", [graph.Node("Mul", [outputs, graph.Constant([(float)label.Deviation], 1)]), graph.Constant([(float)label.Mean], 1)]);
        }
    }
}
