namespace FedActors.Learning.Onnx;

/// <summary>Builds the part of a graph that applies the layers of a linear model or a dense network.</summary>
internal static class OnnxLayers
{
    // The maximum number of parameters, chosen to stay within the 2 GiB message size limit of Protocol Buffers.
    private const int ParametersMax = 500_000_000;
    private const float Epsilon = 1e-5f;

    /// <exception cref="MalformedInputException">The model is too large for one ONNX file.</exception>
    public static string Add(
        OnnxGraph graph, ModelSpec spec, ModelVector parameters, (double Mean, double Deviation) scale, string features)
    {
        if (parameters.Dimension > ParametersMax)
        {
            throw new MalformedInputException("ONNX",
                $"the model has {parameters.Dimension} parameters; the limit for one file is {ParametersMax}. Use the "
                + "model's safetensors file instead.");
        }

        string outputs = graph.Cast(Layers(graph, spec, parameters, features), OnnxType.Double);
        string margins = graph.Apply("Add", graph.Apply("Mul", outputs, scale.Deviation), scale.Mean);

        // In some runtimes, Relu turns NaN into 0. A row with a missing value that was not filled must get no prediction.
        return graph.Mask(graph.Apply("IsNaN", graph.Reduce("ReduceSum", features)), margins);
    }

    private static string Layers(OnnxGraph graph, ModelSpec spec, ModelVector parameters, string features)
    {
        string Tensor(int layer, string name)
        {
            TensorShape tensor = spec.TensorOf(layer, name);
            return graph.Constant(parameters[tensor], [.. tensor.Dimensions.Select(size => (long)size)]);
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
}
