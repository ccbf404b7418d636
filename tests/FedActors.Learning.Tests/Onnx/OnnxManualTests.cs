using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using FedActors.Core.Randomness;
using FedActors.Data.Schemas;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Options;
using FedActors.Federation.Tests.Tasks;
using FedActors.Learning.Models;
using FedActors.Learning.Predictions;
using FedActors.Learning.Tabular;
using FedActors.Learning.Tests.Datasets;
using Microsoft.ML.OnnxRuntime;
using Microsoft.ML.OnnxRuntime.Tensors;

namespace FedActors.Learning.Tests.Onnx;

/// <summary>
/// Runs the Python code in docs/reference/predictions.md with real pandas. onnxruntime.py forwards its calls to ONNX Runtime in this
/// process.
/// </summary>
public sealed class OnnxManualTests : IDisposable
{
    private static readonly string Beside = Path.Combine(AppContext.BaseDirectory, "Onnx");
    private static readonly JsonSerializerOptions Json = new() { NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals };

    private readonly TemporaryDirectory _directory = new();
    private InferenceSession? _session;

    public void Dispose()
    {
        _session?.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task The_lines_in_the_manual_give_the_numbers_of_predict()
    {
        string python = Python.With("pandas"), path = WriteTable();
        var options = new TableOptions { Label = "y", MissingWords = ["-999"] };
        Schema schema = SchemaFit.Of(Table.Open(path, options).Profile, options);
        ModelSpec spec = ModelSpec.SoftmaxRegression(schema.FeatureCount, 2, Initialisation.PyTorch);
        var model = new TrainedModel(spec, spec.Initialise(3), new ModelCard { Schema = schema });
        _directory.Write("model.onnx", OnnxExport.Write(model));
        Prediction[] predicted = [.. new TablePredictor(
            NetworkModel.Load(model), TablePredictor.OpenTable(path, schema, new TableOptions()), []).Run()];

        string lines = File.ReadAllText(Path.Combine(Beside, "predictions.md")).Split("```python")[1].Split("```")[0];
        await RunAsync(python, $"{lines}\nprobabilities.astype('float32').tofile('scores')\nopen('labels', 'w').write(','.join(label))");

        Assert.Equal(7, schema.Columns.Count);
        Assert.Single(predicted, row => row.Problem is not null);
        Assert.Equal(predicted.Select(row => row.Class < 0 ? "" : schema.Label.Classes[row.Class]), File.ReadAllText(_directory.File("labels")).Split(','));
        float[] scores = MemoryMarshal.Cast<byte, float>(File.ReadAllBytes(_directory.File("scores"))).ToArray();
        Assert.Equal(predicted.SelectMany(row => row.Problem is null ? row.Scores : [double.NaN, double.NaN]), scores.Select(score => (double)score),
            (one, other) => one.Equals(other) || Math.Abs(one - other) < 1e-5);
    }

    private string WriteTable()
    {
        var random = new SeededRandom(4, 0, 0, RandomPurpose.DataGeneration);
        string[][] values =
        [
            ["02139", "01002", "10001", ""], ["None", "mild", " severe", "NA"], ["True", "False", ""], ["?", "187", "201.5", "-999", "", "260"],
            ["2024-01-10", "2023-05-14 13:45:00", "2022-12-31T23:00:00+02:00", ""], ["08:15", "23:59:30", "13:00", "-"], ["1.5e1", "-3", "0.25"], ["no", "yes"],
        ];
        IEnumerable<string> rows = Enumerable.Range(0, 200).Select(_ => string.Join(',', values.Select(column => column[random.NextInt(column.Length)])));
        return _directory.Write("patients.csv", string.Join('\n', ["zip,pain,smoker,chol,seen,at,base excess,y", ",NA,,?,,,,no", .. rows]));
    }

    private async Task RunAsync(string python, string script)
    {
        CancellationToken stop = TestContext.Current.CancellationToken;
        using Process process = Process.Start(new ProcessStartInfo(python, ["-B", "-c", script])
        {
            WorkingDirectory = _directory.Path, RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true,
            Environment = { ["PYTHONPATH"] = Beside },
        })!;
        Task<string> errors = process.StandardError.ReadToEndAsync(stop);
        await using (StreamWriter answers = process.StandardInput)
        {
            while (await process.StandardOutput.ReadLineAsync(stop) is { } request)
            {
                await answers.WriteLineAsync(JsonSerializer.Serialize(Answer(JsonNode.Parse(request)!), Json));
            }
        }

        await process.WaitForExitAsync(stop);
        Assert.True(process.ExitCode == 0, await errors);
    }

    private object Answer(JsonNode request)
    {
        if (request["open"] is { } file)
        {
            _session = new InferenceSession(_directory.File((string)file!));
            return _session.ModelMetadata.CustomMetadataMap;
        }

        if (request["inputs"] is not null)
        {
            return _session!.InputMetadata.ToDictionary(each => each.Key, each => $"{each.Value.ElementDataType}");
        }

        using var outputs = _session!.Run([.. request["run"]!.AsObject().Select(input => TensorOf(input.Key, input.Value!))]);
        return outputs.Select(output => output.Value is Tensor<string> words ? Described("object", words) : Described("float32", output.AsTensor<float>())).ToArray();
    }

    private static object Described<T>(string type, Tensor<T> tensor) => new { type, shape = tensor.Dimensions.ToArray(), values = tensor.ToArray() };

    private static NamedOnnxValue TensorOf(string name, JsonNode tensor)
    {
        int[] shape = tensor["shape"].Deserialize<int[]>()!;
        return tensor["float32"] is { } bytes
            ? NamedOnnxValue.CreateFromTensor(name, new DenseTensor<float>(MemoryMarshal.Cast<byte, float>(Convert.FromHexString((string)bytes!)).ToArray(), shape))
            : NamedOnnxValue.CreateFromTensor(name, new DenseTensor<string>(tensor["strings"].Deserialize<string[]>(), shape));
    }
}
