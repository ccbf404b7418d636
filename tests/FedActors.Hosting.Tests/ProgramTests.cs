using System.Net;
using System.Text.Json;
using Akka.Actor;
using Akka.Hosting;
using FedActors.Cluster.Membership;
using FedActors.Cluster.Messages;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Core.Clients;
using FedActors.Core.Edges;
using FedActors.Core.Payloads;
using FedActors.Sites.Records;
using FedActors.Sites.Terms;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace FedActors.Hosting.Tests;

/// <summary>Tests web applications that are also cluster members.</summary>
public sealed class ProgramTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_web_application_trains_by_itself_and_shows_the_page_and_its_health()
    {
        await using var federation = new Federation(nodeRun: Federation.PacedTrial);
        await federation.SeedAsync(_ => { });
        await federation.NodeAsync("ben", 1, _ => { });
        var trainer = new Constant();
        WebApplication app = await federation.WebAsync("anna", 0, trainer, "data { source = declared, declared { features = 2, classes = 2 } }");
        using var browser = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false }) { BaseAddress = new Uri(app.Urls.Single()) };
        await federation.SaysAsync("42 examples, loss 0.5000");

        HealthReport health = await app.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(Cancellation);
        Assert.Equal((HealthStatus.Healthy, true, true), (health.Status, health.Entries["fedactors"].Data["connected"], health.Entries["fedactors"].Data["training"]));

        JsonElement told = await Federation.PageAsync(browser);
        Assert.Equal("/training/", (await browser.GetAsync("/training", Cancellation)).Headers.Location?.ToString());
        HttpResponseMessage page = await browser.GetAsync("/training/", Cancellation);
        Assert.Equal((HttpStatusCode.OK, "text/html"), (page.StatusCode, page.Content.Headers.ContentType?.MediaType));
        Assert.Contains("default-src 'none'", page.Headers.GetValues("Content-Security-Policy").Single(), StringComparison.Ordinal);
        Assert.Equal(("trial", "anna", false), (told.GetProperty("run").GetProperty("runId").GetString(), told.GetProperty("reader").GetString(), told.GetProperty("mayWish").GetBoolean()));
        Assert.Equal(["anna"], told.GetProperty("sites").EnumerateArray().Select(site => site.GetProperty("name").GetString()));

        HttpResponseMessage closed = await browser.GetAsync("/closed/", Cancellation);
        Assert.Equal(HttpStatusCode.Forbidden, closed.StatusCode);
        Assert.Contains("RequireAuthorization", await closed.Content.ReadAsStringAsync(Cancellation), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.Forbidden, (await browser.GetAsync("/closed/v1/page", Cancellation)).StatusCode);
    }

    [Fact]
    public async Task A_web_application_shows_its_sites_records_read_only_and_without_a_seed()
    {
        await using var federation = new Federation();
        WebApplication app = await federation.WebAsync("anna", 0, new Constant(), "node.policy.approval = manual");
        var approvals = new Approvals(app.Services.GetRequiredService<MemberPage>().Terms!.Site!.State);
        var request = new SiteRequest("hospitals", RunDescription.Of(TabularSettings.Reader.Defaults) with { Run = "heart" }, "default", 5, default);
        approvals.Submit(request);
        approvals.Decide(request, Verdict.Approved, "weber", null, DateTimeOffset.UtcNow);
        using var browser = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };

        string page = await browser.GetStringAsync("/training/site/", Cancellation);
        Assert.All(["Site anna", "heart", "approved by weber", "read-only"], words => Assert.Contains(words, page, StringComparison.Ordinal));
        Assert.DoesNotMatch("method=\"post\"|no effect", page);
        Assert.Equal(HttpStatusCode.MethodNotAllowed, (await browser.PostAsync("/training/site", null, Cancellation)).StatusCode);
        Assert.Contains("approved by weber", await browser.GetStringAsync("/training/site-log.csv", Cancellation), StringComparison.Ordinal);
        HttpResponseMessage run = await browser.GetAsync("/training/", Cancellation);
        Assert.Contains("href=\"site\"", await run.Content.ReadAsStringAsync(Cancellation), StringComparison.Ordinal);
        foreach (string path in (string[])["/closed/site", "/closed/site-log.csv", "/closed/site-version"])
        {
            Assert.Equal(HttpStatusCode.Forbidden, (await browser.GetAsync(path, Cancellation)).StatusCode);
        }
    }

    [Fact]
    public async Task A_node_that_trains_on_while_its_seed_is_gone_is_not_healthy()
    {
        await using var federation = new Federation($"{Federation.Trial}run {{ cohort = 1, members-min = 1 }}\n");
        IHost seed = await federation.SeedAsync(_ => { });
        var done = new TaskCompletionSource();
        WebApplication app = await federation.WebAsync("anna", 0, new Constant(done.Task), "data { source = declared, declared { features = 2, classes = 2 } }", ("Logging:LogLevel:Default", "Debug"));
        await federation.SaysAsync("training started");
        await seed.StopAsync(Cancellation);
        await federation.SaysAsync("nothing is listening");

        done.SetResult();
        await federation.SaysAsync("training finished");

        HealthReport health = await app.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(Cancellation);
        Assert.Equal((HealthStatus.Degraded, false), (health.Status, health.Entries["fedactors"].Data["connected"]));
    }

    [Fact]
    public async Task A_program_keeps_the_actor_system_that_it_has_and_finds_the_federations_beside_it()
    {
        await using var federation = new Federation();
        IHost seed = await federation.SeedAsync(member => member.AddAkka(_ => { }), services => services.AddAkka("mine", akka => akka
            .WithActors((system, registry) => registry.Register<ProgramTests>(system.ActorOf(Props.Empty, "own")))));
        IActorRef own = await seed.Services.GetRequiredService<IRequiredActor<ProgramTests>>().GetAsync(Cancellation);
        IActorRef aggregator = await seed.Services.GetRequiredKeyedService<IReadOnlyActorRegistry>("fedactors").GetAsync<AggregatorProxy>(Cancellation);
        Assert.Equal("akka://mine/user/own", $"{own.Path}");
        Assert.Equal("trial", (await aggregator.Ask<RunState>(new GetRunState(), TimeSpan.FromMinutes(1), Cancellation)).Run);
    }

    [Fact]
    public async Task A_setting_of_the_program_that_is_none_ends_it_with_a_sentence_that_names_its_key()
    {
        await using var federation = new Federation();
        await federation.WebAsync("anna", 0, new Constant(), "", ("FedActors:Node:ExitWhenRunStarts", "true"));
        await federation.SaysAsync("The FedActors service has ended: FedActors:Node:ExitWhenRunStarts");
        Assert.Contains("exit-when-run-ends", Assert.Single(federation.Warned), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("FEDACTORS:NODE:EXITWHENRUNENDS", "TRUE", "node.exit-when-run-ends=true")]
    [InlineData("fedactors:seednode:exit_when_run_ends", "True", "seed-node.exit-when-run-ends=true")]
    [InlineData("FedActors:Export:TensorBoard", "curves", "export.tensorboard=\"curves\"")]
    [InlineData("FedActors:Akka:Cluster:GossipInterval", "2s", "akka.cluster.gossip-interval=\"2s\"")]
    public void Names_of_settings_are_read_in_any_case(string key, string value, string assignment) =>
        Assert.Equal(assignment, Assert.Single(ProgramSettings.Read(new ConfigurationBuilder().AddInMemoryCollection([new(key, value)]).Build())).Assignment);

    [Fact]
    public void A_page_without_a_member_is_refused_with_the_way_out()
    {
        WebApplication app = WebApplication.CreateBuilder().Build();
        Assert.Contains("AddFedActorsNode", Assert.Throws<InvalidOperationException>(() => app.MapFedActorsPage()).Message, StringComparison.Ordinal);
    }

    /// <summary>A trainer that returns the same update in every round.</summary>
    /// <param name="done">A task that training waits for.</param>
    private sealed class Constant(Task? done = null) : ITrainer
    {
        public long Examples => 42;

        public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
        {
            done?.Wait(cancellation);
            update.Fill(0.001F);
            return new TrainingOutcome.Trained(Examples, Steps: 1, TrainLoss: 0.5, GlobalModel: null);
        }
    }
}
