using Contracts;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Tabular;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;
using FedActors.Core.Lifecycle;
using FedActors.Core.Rounds;
using FedActors.Core.Safetensors;
using FedActors.Core.Training;
using FedActors.Daemon;
using FedActors.Daemon.Logging;
using FedActors.Federation.Tasks;
using FedActors.Network.Admin;
using FedActors.Network.Wire;
using FedActors.Seed.Hosting;
using FedActors.Seed.Operations;
using FedActors.Seed.State;
using FedActors.Storage;
using Microsoft.Extensions.DependencyInjection;
using Shared;

namespace FedActors.Seed.Tests.Operations;

/// <summary>Tests operators' commands at a leader that has not registered the module of tables.</summary>
public sealed class PlainOperationsTests : IDisposable
{
    private const string Network = "name = plain, model.kind = softmax, run { members-min = 3, uploads-min = 3 }";

    private readonly TestFederation _federation = new();
    private readonly HostLog _log = new(new LogOptions(), TextWriter.Null, TimeProvider.System);
    private readonly StopRequest _stop = new();
    private readonly SeedIncarnation _self = new("seed-1", Guid.NewGuid());
    private ServiceProvider _services = null!;
    private SeedView _view = null!;
    private Epoch _epoch;

    private FederationStore Store => _view.Catalog.Store;

    public void Dispose()
    {
        IDisposable[] all = [_services, _stop, _log, _federation];
        Array.ForEach(all, each => each.Dispose());
    }

    [Fact]
    public async Task A_network_is_started_listed_steered_and_stopped()
    {
        Lead(FederationReader.Plain);
        Assert.Null(Start(Network));
        Assert.Equal(RunPhase.Queued, Assert.Single(_view.Runs(new RunFilter())!).State);

        Assert.Equal(2, _view.Steer("plain", new Steering(UploadsMin: 2), "olga", out _)?.UploadsMin);
        Assert.Null(_view.Steer("plain", new Steering(UploadsMin: 0), "olga", out Problem? refusal));
        Assert.StartsWith("The run was not changed", refusal!.Detail, StringComparison.Ordinal);

        await _view.SetWishAsync("plain", RunWish.Stop, "olga");
        Assert.Equal(RunWish.Stop, Assert.Single(_view.Runs(new RunFilter())!).Wish);
    }

    [Fact]
    public void An_ended_network_has_a_report_and_a_model_file_that_describes_it()
    {
        Lead(FederationReader.Plain);
        Assert.Null(Start(Network));
        TensorFile trained = TensorFile.Of(SeedTask.Create(_view.Catalog.OptionsOf("plain")!).InitialModel());
        Store.KeepUpload(trained.Digest(), file => trained.Write(file.Write));
        Store.Runs.Correct(_view.Catalog.Find("plain")! with { InitialModel = trained.Digest() }, _self, _epoch);
        Store.OpenJournal(_self).Append(Records.Make(1, _epoch, null, run: "plain") with { NextModel = trained.Digest() });
        RunRecord ended = _view.Catalog.RecordOf("plain")! with { State = LifecycleState.Ended.Of(RunEndReason.RoundsDone, "") };
        Assert.True(Store.Archive([ended], _self, _epoch, keptMax: 2));

        RunReport report = new RunDownloads(_view).Find("plain")!;
        (OutgoingModel? model, Problem? problem) = _view.Catalog.FindOperations("plain").FindModelFile(_view, new("plain"));

        Assert.Equal((true, 1 + 1), (report.HasModel, report.Files!["rounds.csv"].Count('\n')));
        Assert.Null(problem);
        IReadOnlyDictionary<string, string> notes = ReadNotes(model!);
        Assert.Equal(("plain", "1"), (notes["run"], notes["round"]));
        Assert.Contains("softmax", notes["fedactors.model"], StringComparison.Ordinal);
    }

    [Fact]
    public void A_run_that_names_a_project_is_refused()
    {
        Lead(TabularSettings.Reader);

        Assert.Contains("has no projects", Start($"{Network}, project = heart")?.Detail, StringComparison.Ordinal);
        Assert.Empty(_view.Runs(new RunFilter())!);
    }

    [Theory]
    [InlineData("analyses.table { kind = describe }", "analysis")]
    [InlineData("model.kind = trees, data.label = sick", "trees")]
    public void A_run_that_can_be_read_but_has_no_steps_is_refused_by_its_kind(string settings, string kind)
    {
        Lead(TabularSettings.Reader);

        Problem refusal = Start($"name = other, data.source = declared, run.sites = [north, south], {settings}")!;

        Assert.Equal(Reasons.BadSettings, refusal.Reason);
        Assert.EndsWith($"this seed node has no steps for a run of the kind {kind}.", refusal.Detail, StringComparison.Ordinal);
        Assert.Empty(_view.Runs(new RunFilter())!);
    }

    private void Lead(FederationReader reader)
    {
        _federation.Seed();
        SeedOptions options = reader.ReadSeed(ConfigurationLoader.Parse("", "seed.conf", [])) with
        {
            HasRun = false, Kit = _federation.KitOf("seed-1"), State = Path.Combine(_federation.Path, "state"),
            Store = $"sqlite:{Path.Combine(_federation.Path, "store")}",
        };
        _services = new ServiceCollection().AddSeed(new SeedNodeSetup(options, _log, _stop)).BuildServiceProvider();
        Assert.True(_services.GetRequiredService<StoreConnection>().TryOpen());
        _view = _services.GetRequiredService<SeedView>();
        _epoch = Store.Lease.Claim(new LeaseClaim(_self, "https://localhost:7443", TimeSpan.FromHours(1))).Epoch;
        _view.State.Lead("seed-1", "https://localhost:7443", _epoch);
    }

    private Problem? Start(string settings)
    {
        _view.Start(settings, "olga", out Problem? problem);
        return problem;
    }

    private IReadOnlyDictionary<string, string> ReadNotes(OutgoingModel model)
    {
        string path = Path.Combine(_federation.Path, "model.safetensors");
        using (model.Source)
        using (FileStream file = File.Create(path))
        {
            model.Write(file);
        }

        return TensorFile.Open(path).Notes!;
    }
}
