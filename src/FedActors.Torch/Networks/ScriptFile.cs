using System.IO.Compression;
using System.Text.RegularExpressions;
using static TorchSharp.torch;

namespace FedActors.Torch.Networks;

/// <summary>Opens a TorchScript file.</summary>
internal static partial class ScriptFile
{
    public static Network Open(string file, Device device)
    {
        try
        {
            TorchLibrary.DisableScriptOptimiser();

            // Load directly onto the device, because TorchSharp's move of a script treats MPS as the CPU.
            jit.ScriptModule<Tensor, Tensor> script = jit.load<Tensor, Tensor>(file, device.type, device.index);
            return new Network(script, input => Run(script, input), device) { TracedOperations = TracedOperationsIn(file) };
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            throw new ArgumentException($"{file} cannot be read as a TorchScript file: {TorchError.Describe(error)}. Create "
                + "the file with torch.jit.script(model).save(...)");
        }
    }

    private static Tensor Run(jit.ScriptModule script, Tensor input) => script.forward(input) as Tensor
        ?? throw new ShareableException("the network's forward must return one tensor, and not a tuple, list or number");

    /// <summary>Returns the operations that depend on the mode, in those source files that never read the mode.</summary>
    private static string[] TracedOperationsIn(string file)
    {
        using ZipArchive archive = ZipFile.OpenRead(file);
        return [.. archive.Entries.Where(entry => entry.Name.EndsWith(".py", StringComparison.Ordinal)).Select(TextOf)
            .Where(code => !ReadsMode().IsMatch(code))
            .SelectMany(code => ModalOperation().Matches(code)).Select(call => call.Groups[1].Value).Distinct()];
    }

    private static string TextOf(ZipArchiveEntry entry)
    {
        using var reader = new StreamReader(entry.Open());
        return reader.ReadToEnd();
    }

    // Every class declares "training : bool", whether or not it reads the flag.
    [GeneratedRegex(@"\b(training|use_input_stats)\b(?! : bool)")]
    private static partial Regex ReadsMode();

    [GeneratedRegex(@"torch\.(\w*dropout|batch_norm|instance_norm|rrelu|lstm|gru|rnn_\w+|scaled_dot_product_attention)_?\(")]
    private static partial Regex ModalOperation();
}
