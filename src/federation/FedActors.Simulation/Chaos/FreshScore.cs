using System.Numerics.Tensors;

namespace FedActors.Simulation.Chaos;

/// <summary>The quality of a softmax model or dense network, computed without the product's evaluators.</summary>
/// <param name="Loss">The mean log loss.</param>
/// <param name="Recall">The recall of the last class.</param>
internal readonly record struct FreshScore(double Loss, double Recall)
{
    public static FreshScore Measure(ModelVector model, ExampleSet rows) => Measure(row => Predict(model, row), rows);

    /// <param name="predict">Returns the logits of a row.</param>
    public static FreshScore Measure(Func<float[], float[]> predict, ExampleSet rows)
    {
        int last = rows.ClassCount - 1, found = 0;
        double loss = 0;
        for (int row = 0; row < rows.Count; row++)
        {
            float[] logits = predict(rows.Features.Slice(row * rows.FeatureCount, rows.FeatureCount).ToArray());
            float top = logits.Max();
            loss += top + Math.Log(logits.Sum(logit => Math.Exp(logit - top))) - logits[rows.Labels[row]];
            found += rows.Labels[row] == last && Array.IndexOf(logits, top) == last ? 1 : 0;
        }

        return new FreshScore(loss / rows.Count, (double)found / rows.Labels.Count(last));
    }

    private static float[] Predict(ModelVector model, float[] inputs)
    {
        IReadOnlyList<TensorShape> tensors = model.Shape.Tensors;
        ReadOnlySpan<float> values = model.Values;
        for (int layer = 0; layer < tensors.Count; layer += 2)
        {
            (TensorShape weights, TensorShape biases) = (tensors[layer], tensors[layer + 1]);
            var outputs = new float[biases.Length];
            for (int unit = 0; unit < outputs.Length; unit++)
            {
                float sum = values[biases.Offset + unit]
                    + TensorPrimitives.Dot(values.Slice(weights.Offset + (unit * inputs.Length), inputs.Length), inputs);
                outputs[unit] = layer + 2 < tensors.Count ? Math.Max(0, sum) : sum;
            }

            inputs = outputs;
        }

        return inputs;
    }
}
