using System.Collections.Concurrent;
using FedActors.Federation.Programs;
using FedActors.Learning.Processes;
using FedActors.Torch.Custom;
using FedActors.Torch.Native;
using static TorchSharp.torch;

namespace FedActors.Hosting.Tests.Library;

public sealed class LoadDataTests : LibraryTest
{
    private static readonly ConcurrentQueue<string> Calls = [];

    public LoadDataTests()
    {
        Installation.RequireLibtorch();
        TorchLibrary.LoadIfInstalled(LibtorchFolders.LibrariesIn(TorchProgram.FindLibraries()!));
        Calls.Clear();
    }

    private static Job Loading => Job.Train<Loader>() with { Rounds = 2 };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Each_site_loads_its_data_with_its_own_number_name_and_settings(bool isSimulated)
    {
        IFederation federation =
            Create(isSimulated, Site.FromLoadData("north").With("trainer.settings.rows", 30), Site.FromLoadData("east"));

        RunResult result = await federation.RunAsync(Loading.With("model.settings.rows", 40), Cancellation);
        await federation.RunAsync(Job.Train<Line>() with { Rounds = 1 }, Cancellation);

        Assert.Equal(["0 north 30", "1 east 40", "0 north 30", "1 east 20"], Calls);
        Assert.Equal(2, result.Round(2).Contributors.Count);
    }

    [Fact]
    public async Task Sites_with_tables_load_their_data_as_nodes_do_and_say_so()
    {
        await RunAsync(Loading);

        Assert.Equal(["0 north 20", "1 south 20", "2 east 20"], Calls);
        Assert.Contains(Log.Warnings, line => line.Contains("trains on what Loader.LoadData returns", StringComparison.Ordinal));
        await Assert.ThrowsAsync<InvalidJobException>(() => RunAsync(Job.Train<Reconstruct>(), Site.FromLoadData("north")));
    }

    private static int Note(int site, NetworkContext context)
    {
        int rows = context.Setting("rows", 20);
        Calls.Enqueue($"{site} {context.Site} {rows}");
        return rows;
    }

    public sealed class Line : nn.Module<Tensor, Tensor>, ICustomData
    {
        private readonly nn.Module<Tensor, Tensor> _layer = nn.Linear(1, 1);
        private readonly NetworkContext _context;

        public Line(NetworkContext context)
            : base(nameof(Line))
        {
            _context = context;
            RegisterComponents();
        }

        public override Tensor forward(Tensor input) => _layer.call(input);

        public SiteData LoadData(int site)
        {
            Tensor inputs = rand(Note(site, _context), 1);
            return new SiteData(utils.data.TensorDataset(inputs, 2 * inputs));
        }
    }

    public sealed class Loader : TorchTrainer<Line>
    {
        public override (utils.data.Dataset Train, utils.data.Dataset? Test) LoadData(int site, NetworkContext context) =>
            (new Points(Note(site, context)), null);

        public override void Train(Line module, SiteTask task)
        {
            using var sgd = optim.SGD(module.parameters(), task.LearningRate);
            foreach (Dictionary<string, Tensor> batch in task.Batches())
            {
                sgd.zero_grad();
                task.Backward(nn.functional.mse_loss(module.call(batch["data"]), batch["label"]));
                sgd.step();
            }
        }
    }

    private sealed class Points(int count) : utils.data.Dataset
    {
        public override long Count => count;

        public override Dictionary<string, Tensor> GetTensor(long index) =>
            new() { ["data"] = ones(1) * index / count, ["label"] = ones(1) };
    }
}
