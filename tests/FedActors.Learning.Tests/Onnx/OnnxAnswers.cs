using Microsoft.ML.OnnxRuntime;
using Microsoft.ML.OnnxRuntime.Tensors;

namespace FedActors.Learning.Tests.Onnx;

/// <summary>The outputs of ONNX Runtime for a model file and input columns.</summary>
/// <param name="Labels">The predicted class of each row. Empty for regression.</param>
/// <param name="Scores">The scores in row-major order.</param>
internal sealed record OnnxAnswers(string[] Labels, float[] Scores)
{
    /// <summary>
    /// Runs a model on named columns. Each is an array with one value per row, or a float[] with several.
    /// </summary>
    public static OnnxAnswers Of(byte[] file, int rows, params (string Name, Array Values)[] columns)
    {
        using var session = new InferenceSession(file);
        NamedOnnxValue[] inputs = [.. columns.Select(column => column.Values switch
        {
            string[] words => NamedOnnxValue.CreateFromTensor(column.Name, new DenseTensor<string>(words, [rows, 1])),
            double[] wide => NamedOnnxValue.CreateFromTensor(column.Name, new DenseTensor<double>(wide, [rows, 1])),
            var all =>
                NamedOnnxValue.CreateFromTensor(column.Name, new DenseTensor<float>((float[])all, [rows, all.Length / rows])),
        })];
        using IDisposableReadOnlyCollection<DisposableNamedOnnxValue> outputs = session.Run(inputs);
        return new OnnxAnswers(
            outputs.Count == 1 ? [] : [.. outputs.First().AsEnumerable<string>()],
            [.. outputs.Last().AsEnumerable<float>()]);
    }
}
