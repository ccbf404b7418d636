namespace FedActors.Core.Training;

/// <summary>
/// Gives a built-in model more inputs and outputs without changing its predictions. A new input copies the weights of the input
/// that stood in for it. A new output is the mean of the others with a lower bias, so it is never the largest.
/// </summary>
/// <param name="sources">For each input of the wider model, the input of the narrower one whose weights it takes.</param>
internal sealed class ModelWidening(ModelShape narrow, ModelShape wide, int[] sources)
{
    private const float BiasGap = 1;

    public ModelVector WidenModel(ModelVector model)
    {
        var widened = new ModelVector(wide);
        Widen(model.Values, widened.Values, BiasGap);
        return widened;
    }

    /// <summary>Widens the optimiser's vectors alike, so that a new weight begins with steps of the usual size.</summary>
    public ModelVector WidenServerVectors(ModelVector vectors, Strategy strategy)
    {
        vectors = SharedLayout.CompleteServer(vectors, narrow.Dimension, strategy);
        var widened = new ModelVector(SharedLayout.ServerOf(wide.Dimension, strategy)!);
        foreach ((TensorShape from, TensorShape to) in vectors.Shape.Tensors.Zip(widened.Shape.Tensors))
        {
            Widen(vectors[from], widened[to], biasGap: 0);
        }

        return widened;
    }

    private void Widen(ReadOnlySpan<float> values, Span<float> widened, float biasGap)
    {
        foreach ((TensorShape from, TensorShape to) in narrow.Tensors.Zip(wide.Tensors))
        {
            ReadOnlySpan<float> before = values.Slice(from.Offset, from.Length);
            Span<float> after = widened.Slice(to.Offset, to.Length);
            if (from.Length == to.Length)
            {
                before.CopyTo(after);
                continue;
            }

            int outputs = from.Dimensions[0], inputs = from.Length / outputs, wideInputs = to.Length / to.Dimensions[0];
            float gap = to.Dimensions.Count == 1 ? biasGap : 0;
            for (int input = 0; input < wideInputs; input++)
            {
                int source = inputs == wideInputs ? input : sources[input];
                double total = 0;
                for (int output = 0; output < outputs; output++)
                {
                    total += after[(output * wideInputs) + input] = before[(output * inputs) + source];
                }

                for (int output = outputs; output < to.Dimensions[0]; output++)
                {
                    after[(output * wideInputs) + input] = (float)(total / outputs) - gap;
                }
            }
        }
    }
}
