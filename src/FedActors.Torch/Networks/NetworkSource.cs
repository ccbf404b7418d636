using TorchSharp;
using static TorchSharp.torch;

namespace FedActors.Torch.Networks;

/// <summary>The source of the network that this process trains.</summary>
/// <param name="Create">
/// Creates the network, with initial weights determined by the random seed. It throws if the network does not fit the examples.
/// </param>
internal sealed record NetworkSource(Func<TrainerMessage.Start, Network> Create)
{
    /// <summary>The command-line syntax.</summary>
    public const string Usage = "FedActors.Torch cnn LAYER... | resnet18 | lstm | module ASSEMBLY CLASS | torchscript FILE";

    /// <summary>Parses the command line. Returns null if it does not name a known network.</summary>
    public static NetworkSource? Parse(string[] arguments) => arguments switch
    {
        ["cnn", .. string[] layers] => BuiltIn(start => ConvolutionalNetwork.For(PictureShape.Of(start.Picture), start.Features, start.Classes, layers)),
        ["resnet18"] => BuiltIn(start => ResidualNetwork.For(PictureShape.Of(start.Picture), start.Features, start.Classes)),
        ["lstm"] => BuiltIn(start => CharacterNetwork.For(start.Classes)),
        ["module", string assembly, string name] => new NetworkSource(start => Network.Of(UserModule.Create(assembly, name, start))),
        ["torchscript", string file] => new NetworkSource(_ => OpenScript(file)),
        _ => null,
    };

    private static NetworkSource BuiltIn(Func<TrainerMessage.Start, BuiltInNetwork> describe) => new(start => BuiltInModules.Create(describe(start), start.Seed));

    private static Network OpenScript(string file)
    {
        try
        {
            jit.ScriptModule<Tensor, Tensor> script = jit.load<Tensor, Tensor>(file);
            return new Network(script, script.call);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            throw new ArgumentException(
                $"{file} cannot be read as a TorchScript file: {FirstLine.Of(error)}. Create the file with "
                + "torch.jit.script(model).save(...)");
        }
    }
}
