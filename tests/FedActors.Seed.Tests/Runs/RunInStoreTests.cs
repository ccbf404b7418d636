using FedActors.Configuration.Options;
using FedActors.Core;
using FedActors.Core.Aggregation;
using FedActors.Core.Clients;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;
using FedActors.Core.Protocol;
using FedActors.Core.Rounds;
using FedActors.Core.Safetensors;
using FedActors.Core.Strategies;
using FedActors.Core.Vectors;
using FedActors.Federation.Tasks;
using FedActors.Seed.Runs;

namespace FedActors.Seed.Tests.Runs;

/// <summary>Tests two seed nodes that share a store and generate slightly different initial models.</summary>
public sealed class RunInStoreTests : IRunRegistry, IModelStore
{
    private readonly List<RegisteredRun> _runs = [];
    private readonly Dictionary<Sha256Digest, ModelVector> _models = [];
    private bool _isFull, _hasRounds;

    [Fact]
    public void Second_leader_begins_with_the_model_that_the_first_one_stored()
    {
        RunInStore first = Seed(0.1f), second = Seed(0.10000001f);
        first.Open();
        Assert.Equal(RunWish.Run, second.Open());
        Assert.Equal([0.1f], first.InitialModel(this).Values.ToArray());
        Assert.Equal([0.1f], second.InitialModel(this).Values.ToArray());
        Assert.Equal(_runs.Single().InitialModel, Assert.Single(_models).Key);
    }

    [Fact]
    public void Leader_that_could_not_store_it_leaves_the_run_to_the_next_one()
    {
        _isFull = true;
        Assert.Throws<IOException>(() => Seed(0.1f).Open());
        Assert.Empty(_runs);
        _isFull = false;
        RunInStore second = Seed(0.2f);
        second.Open();
        Assert.Equal([0.2f], second.InitialModel(this).Values.ToArray());
    }

    [Fact]
    public void Model_that_is_lost_is_drawn_again_only_where_it_is_the_same()
    {
        Seed(0.1f).Open();
        _models.Clear();
        Assert.Equal([0.1f], Seed(0.1f).InitialModel(this).Values.ToArray());
        string message = Assert.Throws<MalformedInputException>(() => Seed(0.2f).InitialModel(this)).Message;
        Assert.Contains("no longer in the store", message);
    }

    [Fact]
    public void Run_without_a_committed_round_takes_the_settings_of_a_seed_that_corrects_them()
    {
        Seed(0.1f, learningRate: 8).Open();
        RunInStore corrected = Seed(0.2f, learningRate: 0.5f);
        corrected.Open();
        Assert.Equal([0.2f], corrected.InitialModel(this).Values.ToArray());
    }

    [Fact]
    public void Run_with_a_committed_round_refuses_other_settings_by_name()
    {
        Seed(0.1f, learningRate: 0.25f).Open();
        _hasRounds = true;
        string message = Assert.Throws<MalformedInputException>(() => Seed(0.1f, learningRate: 0.5f).Open()).Message;
        Assert.Contains("begun with other settings: training.learning-rate = 0.25 (here 0.5).", message);
        Assert.Contains("give the run another name", message);
    }

    RegisteredRun IRunRegistry.Open(RegisteredRun run)
    {
        _runs.Add(run);
        return run;
    }

    RegisteredRun IRunRegistry.Correct(RegisteredRun run, SeedIncarnation holder, Epoch epoch) => _runs[0] = run;

    IReadOnlyList<EarlierSettings> IRunRegistry.Earlier(string runId) => [];

    bool IRunRegistry.SetWish(string runId, RunWish wish) => false;

    IReadOnlyList<RegisteredRun> IRunRegistry.All() => _runs;

    Sha256Digest IModelStore.Put(ModelVector model)
    {
        if (_isFull)
        {
            throw new IOException("no space left");
        }

        Sha256Digest digest = ModelFile.Digest(model);
        _models[digest] = model;
        return digest;
    }

    void IModelStore.Keep(Sha256Digest digest)
    {
        // This store never deletes models.
    }

    ModelVector? IModelStore.Find(Sha256Digest digest) => _models.GetValueOrDefault(digest);

    private RunInStore Seed(float drawn, float learningRate = 0.1f)
    {
        TrainingOptions options = new()
        {
            Name = "trial", Run = new RunOptions { RunId = "trial", Seed = 1, RoundsMax = 1, CohortSize = 1, Local = new LocalTraining { LearningRate = learningRate } },
        };
        var shape = ModelShape.Flat(1);
        return new RunInStore(this, options, new SeedTask(shape, () => new ModelVector(shape, [drawn]), new FedAvg(), null), () => this, new SeedIncarnation("seed-1", Guid.Empty), new Epoch(1), () => _hasRounds);
    }
}
