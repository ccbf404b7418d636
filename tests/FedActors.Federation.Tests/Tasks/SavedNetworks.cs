using FedActors.Federation.Tests.Tasks;

[assembly: AssemblyFixture(typeof(SavedNetworks))]

namespace FedActors.Federation.Tests.Tasks;

/// <summary>The TorchScript files of all tests. One process saves them, because PyTorch takes seconds to load.</summary>
public sealed class SavedNetworks : IDisposable
{
    private const string Script = """
        import pathlib, torch
        from torch import nn

        class Hungry(nn.Linear):
            def forward(self, x):
                return x @ self.weight.t() + torch.ones(1 << (58 if len(x) > 40 else 0))[0]

        def perceptron(features, *norm):
            torch.manual_seed(1)
            return nn.Sequential(nn.Linear(features, 16), *norm, nn.ReLU(), nn.Linear(16, 3))

        # One forward pass makes the running means and variances differ from their initial values.
        pretrained = perceptron(20, nn.BatchNorm1d(16))
        pretrained(3 * torch.randn(64, 20) + 1)

        def after(layer): return nn.Sequential(nn.Linear(4, 2), layer)
        def traced(network): return torch.jit.trace(network, torch.rand(8, 4), check_trace=False)
        for name, network in {
            "plain": nn.Linear(4, 2), "wide": nn.Linear(5, 2), "double": nn.Linear(4, 2).double(), "hungry": Hungry(4, 2),
            "norm": after(nn.BatchNorm1d(2)), "pair": after(nn.GRU(2, 2)), "traced-dropout": traced(after(nn.Dropout(0.01))),
            "traced-norm": traced(after(nn.BatchNorm1d(2))), "traced-evaluation": traced(after(nn.Dropout()).eval()),
            "pretrained": pretrained, "perceptron-20": perceptron(20), "perceptron-30": perceptron(30),
        }.items():
            torch.jit.script(network).save(pathlib.Path(__file__).with_name(name + ".pt"))
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("fedactors-scripts-").FullName.Replace('\\', '/');
    private readonly Lazy<string> _saved;

    public SavedNetworks() => _saved = new(Save);

    public string PathOf(string name) => $"{_saved.Value}/{name}.pt";

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private string Save()
    {
        File.WriteAllText($"{_folder}/save.py", Script);
        OwnAssembly.Said(Python.With("torch"), $"{_folder}/save.py");
        return _folder;
    }
}
