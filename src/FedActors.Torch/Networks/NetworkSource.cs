using static TorchSharp.torch;

namespace FedActors.Torch.Networks;

/// <summary>The source of the network that this process trains.</summary>
/// <param name="Create">
/// Creates the network, with initial weights determined by the random seed. It throws if the network does not fit the examples.
/// </param>
internal sealed record NetworkSource(Func<TrainerMessage.Start, NetworkContext, Device, Network> Create)
{
    public const string NoData =
        $"data.source = none needs a network that implements {nameof(ICustomData)}, or a {nameof(TorchTrainer)} that overrides "
        + "LoadData. Add one, or set data.source";

    /// <summary>The command-line syntax.</summary>
    public const string Usage = "FedActors.Torch cnn LAYER... | resnet18 | lstm | module ASSEMBLY [CLASS] | torchscript FILE";

    /// <summary>Parses the command line. Returns null if it does not name a known network.</summary>
    public static NetworkSource? Parse(string[] arguments) => arguments switch
    {
        ["cnn", .. string[] layers] =>
            BuiltIn(start => ConvolutionalNetwork.For(PictureShape.Of(start.Picture), start.Features, start.Classes, layers)),
        ["resnet18"] => BuiltIn(start => ResidualNetwork.For(PictureShape.Of(start.Picture), start.Features, start.Classes)),
        ["lstm"] => BuiltIn(start => CharacterNetwork.For(start.Classes)),
        ["module", string assembly] => OfAssembly(assembly, name: null),
        ["module", string assembly, string name] => OfAssembly(assembly, name),
        ["torchscript", string file] => new NetworkSource((_, _, device) => ScriptFile.Open(file, device)),
        _ => null,
    };

    /// <param name="find">Returns the class of a module or of a <see cref="TorchTrainer"/>.</param>
    public static NetworkSource Of(Func<Type> find) => new((start, context, device) =>
    {
        Type type = find();
        TorchTrainer? loop = UserModule.CreateLoop(type);
        return Network.Of(UserModule.Create(loop?.ModuleType ?? type, start.Features, context), device) with { Loop = loop };
    });

    private static NetworkSource OfAssembly(string assembly, string? name) => new((start, context, device) =>
    {
        Type type = UserModule.Find(assembly, name);

        // A constructor that is given no inputs would fail with a message that hides the cause.
        if (start.Features == 0 && !type.IsAssignableTo(typeof(ICustomData)) && !type.IsAssignableTo(typeof(TorchTrainer)))
        {
            throw new ArgumentException(NoData);
        }

        return Of(() => type).Create(start, context, device);
    });

    private static NetworkSource BuiltIn(Func<TrainerMessage.Start, BuiltInNetwork> describe) =>
        new((start, _, device) => BuiltInModules.Create(describe(start), start.Seed, device));
}
