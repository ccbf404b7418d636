using System.Numerics.Tensors;
using TorchSharp;
using static TorchSharp.torch;
using Tensor = TorchSharp.torch.Tensor;

namespace FedActors.Torch.Training;

/// <summary>Evaluates a network on a set of examples.</summary>
internal static class Measurement
{
    /// <summary>Evaluates the network in chunks.</summary>
    /// <param name="network">The network, in evaluation mode.</param>
    /// <param name="wantsAnswers">
    /// Whether to return a row for each example: the true label, followed by the class probabilities or predicted values.
    /// </param>
    public static (TrainerMessage.Evaluated Result, float[] Answers) Of(Network network, Examples examples, bool wantsAnswers)
    {
        int rows = examples.About.Rows, width = examples.HasClasses ? examples.About.Classes : examples.About.Targets, truths = examples.HasClasses ? 1 : width;
        var answers = new float[wantsAnswers ? rows * (truths + width) : 0];
        int[] order = [.. Enumerable.Range(0, rows)];
        var probabilities = new float[width];
        double loss = 0;
        int right = 0;
        using IDisposable isMeasured = no_grad();
        for (int start = 0; start < rows; start += Examples.PartRows)
        {
            using DisposeScope scope = NewDisposeScope();
            Tensor made = examples.Ask(network, examples.Load(order.AsSpan(start, Math.Min(Examples.PartRows, rows - start))).Features).contiguous();
            ReadOnlySpan<float> values = NetworkTensors.ValuesOf(made);
            for (int row = start, at = 0; at < values.Length; row++, at += width)
            {
                ReadOnlySpan<float> truth = examples.Answers.AsSpan(row * truths, truths), found = values.Slice(at, width);
                if (examples.HasClasses)
                {
                    TensorPrimitives.SoftMax(found, probabilities);
                    loss -= LogOf(found, (int)truth[0]);
                    right += TensorPrimitives.IndexOfMax(found) == (int)truth[0] && found.Count(found[(int)truth[0]]) == 1 ? 1 : 0;
                    found = probabilities;
                }
                else
                {
                    float distance = TensorPrimitives.Distance(found, truth);
                    loss += (double)distance * distance / width;
                }

                if (wantsAnswers)
                {
                    truth.CopyTo(answers.AsSpan(row * (truths + width)));
                    found.CopyTo(answers.AsSpan((row * (truths + width)) + truths));
                }
            }
        }

        double mean = loss / rows;
        return (new TrainerMessage.Evaluated
        {
            Examples = rows,
            Loss = double.IsFinite(mean) ? mean : null,
            Accuracy = examples.HasClasses ? (double)right / rows : null,
            Classes = examples.HasClasses ? width : 0,
        }, answers);
    }

    /// <summary>
    /// Returns the log probability of a class. The result stays accurate even if the probability itself would underflow to
    /// zero.
    /// </summary>
    private static double LogOf(ReadOnlySpan<float> found, int label)
    {
        double most = TensorPrimitives.Max(found), sum = 0;
        foreach (float value in found)
        {
            sum += Math.Exp(value - most);
        }

        return found[label] - most - Math.Log(sum);
    }
}
